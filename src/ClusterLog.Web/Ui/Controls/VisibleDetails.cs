using ClusterLog.Client;

namespace ClusterLog.Web.Ui.Controls;

/// <summary>Descriptions of the visible rows of a list, so that a poll costs the same however long the list is.</summary>
internal sealed class VisibleDetails<T>(ConsolePage page)
    where T : class
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(3);

    private string[] _names = [];
    private Dictionary<string, T?> _details = [];

    /// <summary>Null while the row is loading, unavailable or not allowed.</summary>
    public T? this[string name] => _details.GetValueOrDefault(name);

    public void Show(IEnumerable<string> names)
    {
        _names = [.. names];

        // Rows that only change places load nothing, or sorting by a figure that changes would poll without a pause.
        if (!_names.All(_details.ContainsKey))
        {
            page.Refresh();
        }
    }

    public Task LoadAsync(Func<string, CancellationToken, Task<T>> describe, CancellationToken cancellationToken) =>
        LoadAsync(_names, describe, cancellationToken);

    /// <summary>Loads these rows instead of the visible ones.</summary>
    public async Task LoadAsync(
        IEnumerable<string> names,
        Func<string, CancellationToken, Task<T>> describe,
        CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(WaitMax, page.Time);
        using var link = cancellationToken.Register(timeout.Cancel);
        _details = (await Task.WhenAll(names.Select(DescribeAsync))).ToDictionary();

        async Task<(string, T?)> DescribeAsync(string name)
        {
            try
            {
                return (name, await describe(name, timeout.Token));
            }
            catch (Exception error) when (error is ClusterLogException or OperationCanceledException)
            {
                return (name, null);
            }
        }
    }
}
