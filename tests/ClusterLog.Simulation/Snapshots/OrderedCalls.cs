using ClusterLog.Protocol;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Transactions;

namespace ClusterLog.Simulation.Snapshots;

/// <summary>
/// Retries one request at a time until it succeeds. An attempt starts only when no broker works on an earlier one, so
/// no attempt takes effect after a later one has committed.
/// </summary>
internal sealed class OrderedCalls(TransactionCalls calls, Func<BrokerLife, bool> isRunning)
{
    private BrokerLife? _busy;

    public async Task<T> InsistAsync<T>(string topic, Func<TransactionRequests, Task<T>> request)
    {
        while (true)
        {
            var (error, result) = await calls.SendAsync(topic, ServeAsync);
            if (error == ErrorCode.None)
            {
                return result!;
            }

            do
            {
                await calls.PauseAsync(200);
            }
            while (_busy is not null && isRunning(_busy));
        }

        async Task<T> ServeAsync(TransactionRequests at)
        {
            _busy = at.Life;
            try
            {
                return await request(at);
            }
            finally
            {
                _busy = _busy == at.Life ? null : _busy;
            }
        }
    }
}
