using System.Globalization;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Routing;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.JSInterop;

namespace RocketAspire.Console.Components.Parts;

/// <summary>
/// What the user has chosen on the current page: filters, tabs, pages of a list, selections. The address contains the choices, so that
/// they survive a reload and the way back, and a copied link shows the same.
/// </summary>
/// <remarks>
/// The browser changes its address without a navigation, which would close dialogs and overtake the user's typing. So
/// <see cref="NavigationManager.Uri"/> lacks the choices that were made since the user opened the page.
/// </remarks>
public sealed class PageChoices : IDisposable
{
    private const string PageName = "page";

    private readonly NavigationManager _navigation;
    private readonly IJSRuntime _js;
    private Dictionary<string, string> _values = [];
    private string? _opened;

    public PageChoices(NavigationManager navigation, IJSRuntime js)
    {
        (_navigation, _js) = (navigation, js);
        navigation.LocationChanged += OnLocationChanged;
    }

    public event Action? Changed;

    public string Search
    {
        get => this["search"] ?? "";
        set => Filter("search", value);
    }

    /// <summary>The value of a choice; null: the page's default.</summary>
    public string? this[string name]
    {
        get
        {
            // The router shows a new page before it raises the event.
            if (_navigation.Uri != _opened) Read();
            return _values.GetValueOrDefault(name);
        }
        set => Set((name, value));
    }

    /// <summary>Changes several choices at once. Null and empty values are left out of the address.</summary>
    public void Set(params ReadOnlySpan<(string Name, string? Value)> choices)
    {
        var changed = false;
        foreach (var (name, value) in choices)
        {
            if ((this[name] ?? "") == (value ?? "")) continue;
            changed = true;
            if (string.IsNullOrEmpty(value)) _values.Remove(name);
            else _values[name] = value;
        }

        if (!changed) return;
        _ = SendAsync(new Uri(_navigation.Uri).GetLeftPart(UriPartial.Path) + QueryString.Create(_values!));
        Changed?.Invoke();
    }

    /// <summary>Changes a filter of a list and returns to its first page.</summary>
    public void Filter(string name, string? value) => Set((name, value), (PageName, null));

    /// <summary>The shown page of a list, from 0. An address may name a page that the list no longer has.</summary>
    public int PageOf(int rows, int size) =>
        int.TryParse(this[PageName], NumberStyles.None, CultureInfo.InvariantCulture, out var page)
            ? Math.Clamp(page - 1, 0, Math.Max(0, (rows - 1) / size))
            : 0;

    public void SetPage(int index) => Set((PageName, index == 0 ? null : (index + 1).ToString(CultureInfo.InvariantCulture)));

    /// <summary>The position of a choice among the possible ones; the first is the default.</summary>
    public int IndexOf(string name, string?[] possible) => Math.Max(0, Array.IndexOf(possible, this[name]));

    public void SetIndex(string name, IReadOnlyList<string> possible, int index)
    {
        if (index >= 0 && index < possible.Count) Set((name, index == 0 ? null : possible[index]));
    }

    public void Dispose() => _navigation.LocationChanged -= OnLocationChanged;

    private void OnLocationChanged(object? sender, LocationChangedEventArgs e)
    {
        Read();
        Changed?.Invoke();
    }

    private void Read()
    {
        _opened = _navigation.Uri;
        _values = QueryHelpers
            .ParseQuery(new Uri(_opened).Query)
            .ToDictionary(static pair => pair.Key, static pair => pair.Value.ToString(), StringComparer.OrdinalIgnoreCase);
    }

    private async Task SendAsync(string address)
    {
        try
        {
            await _js.InvokeVoidAsync("rocketaspire.choose", address);
        }
        catch (Exception e) when (e is JSDisconnectedException or TaskCanceledException)
        {
            // The user has closed the page.
        }
    }
}
