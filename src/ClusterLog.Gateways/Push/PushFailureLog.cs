using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Push;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Gateways.Push;

/// <summary>
/// Stores the last error of one push target for the console. Each write is a metadata commit, so a new error is stored
/// at most once a minute, and the same one every ten minutes. Thread safe.
/// </summary>
internal sealed class PushFailureLog(CatalogEntry target, ILocalBroker broker, TimeProvider time)
{
    private static readonly TimeSpan NewErrorPause = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan SameErrorPause = TimeSpan.FromMinutes(10);

    private int _isWriting;

    public async Task RecordAsync(string message, CancellationToken cancellationToken)
    {
        var failure = new PushFailure(target.Version, time.GetUtcNow(), PrintableText.ForError(message));
        if (!IsDue(failure) || Interlocked.Exchange(ref _isWriting, 1) == 1)
        {
            return;
        }

        try
        {
            var put = CatalogChange.Put(failure.ToEntry(target.Key.Resource));
            await broker.ChangeCatalogAsync([CatalogChange.Check(target.Key, target.Version), put], cancellationToken);
        }
        catch (ClusterLogException)
        {
            // The target has changed, or the metadata is unavailable. Deliveries must not depend on this report.
        }
        finally
        {
            Volatile.Write(ref _isWriting, 0);
        }
    }

    private bool IsDue(PushFailure failure) =>
        broker.Catalog.Find(PushFailure.KeyOf(target.Key.Resource)) is not { } stored
        || PushFailure.Decode(stored.Value) is not { } last
        || last.TargetVersion != target.Version
        || (failure.At - last.At).Duration() >= (last.Message == failure.Message ? SameErrorPause : NewErrorPause);
}
