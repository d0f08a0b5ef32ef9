using Microsoft.AspNetCore.Components;
using RocketAspire.Console.Text;

namespace RocketAspire.Console.Components.Layout;

/// <summary>A part that follows the user's language. Blazor doesn't render a part without parameters again with its parent.</summary>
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
