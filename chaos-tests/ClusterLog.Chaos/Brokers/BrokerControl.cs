namespace ClusterLog.Chaos.Brokers;

/// <summary>
/// Tells a broker what is wrong with its disk or clock, by a file that ClusterLog.PowerLoss reads. Thread safe.
/// </summary>
internal sealed class BrokerControl(string control)
{
    private readonly Lock _gate = new();
    private readonly List<string> _imposed = [];

    /// <summary>Adds words (<c>full</c> for a disk, <c>-30</c> for a clock) until the result is disposed.</summary>
    public IDisposable Impose(string words)
    {
        Change(() => _imposed.Add(words));
        return new Imposed(() => Change(() => _imposed.Remove(words)));
    }

    private void Change(Action change)
    {
        lock (_gate)
        {
            change();

            // Replaced whole, so that nobody reads half of it.
            File.WriteAllText(control + ".new", string.Join(' ', _imposed));
            File.Move(control + ".new", control, overwrite: true);
        }
    }

    private sealed class Imposed(Action end) : IDisposable
    {
        public void Dispose() => end();
    }
}
