using Microsoft.AspNetCore.Components;
using RocketAspire.Console.Text;

namespace RocketAspire.Console.Components.Parts;

/// <summary>
/// A part that follows a switch of the language by itself. Blazor doesn't render a part again with its page while all its parameters are
/// unchanged texts, numbers or null.
/// </summary>
public abstract class TranslatedPart : ComponentBase, IDisposable
{
    [Inject] protected Preferences L { get; set; } = null!;

    public virtual void Dispose()
    {
        L.Changed -= Redraw;
        GC.SuppressFinalize(this);
    }

    protected override void OnInitialized() => L.Changed += Redraw;

    protected void Redraw() => _ = InvokeAsync(StateHasChanged);
}
