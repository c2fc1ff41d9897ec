using ClusterLog.Client.Metadata;

namespace ClusterLog.Client.Redrives;

/// <summary>
/// Gives a cancelled batch a request timeout to finish. Letters that are delivered but not removed would be
/// redriven twice.
/// </summary>
internal sealed class GracePeriod : IDisposable
{
    private readonly CancellationTokenSource _source;
    private readonly CancellationTokenRegistration _link;

    public GracePeriod(ClusterAccess access, CancellationToken cancellationToken)
    {
        _source = new CancellationTokenSource(Timeout.InfiniteTimeSpan, access.Time);
        _link = cancellationToken.Register(() => _source.CancelAfter(access.Options.RequestTimeout));
    }

    public CancellationToken Token => _source.Token;

    public void Dispose()
    {
        _link.Dispose();
        _source.Dispose();
    }
}
