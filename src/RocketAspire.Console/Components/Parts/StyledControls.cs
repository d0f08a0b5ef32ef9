using MudBlazor;

namespace RocketAspire.Console.Components.Parts;

// MudBlazor's controls with the look that the console gives them everywhere.
public sealed class TextField<T> : MudTextField<T>
{
    public TextField() => (Variant, Margin) = (Variant.Outlined, Margin.Dense);
}

public sealed class PrimaryButton : MudButton
{
    public PrimaryButton() => (Variant, Color) = (Variant.Filled, Color.Primary);
}

public sealed class SmallButton : MudButton
{
    public SmallButton() => (Variant, Size) = (Variant.Outlined, Size.Small);
}
