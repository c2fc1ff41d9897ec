using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Messages;
using ClusterLog.Simulation.Brokers;

namespace ClusterLog.Simulation.Sites;

/// <summary>
/// Carries a link's requests to its source. As with TCP, a cut delays what is under way until the cut ends or the call
/// times out.
/// </summary>
internal sealed class WideAreaNetwork(Site source)
{
    private static readonly TimeSpan RetransmitInterval = TimeSpan.FromMilliseconds(500);

    private readonly int _latencyMsMax = source.Random.Chance(700) ? 20 : 200;

    public bool IsCut
    {
        get;
        set
        {
            field = value;
            source.World.Trace.Note($"the network between the sites is {(value ? "cut" : "up")}");
        }
    }

    /// <param name="from">A process of the standby. Its timers carry the calls, which therefore die with it.</param>
    public ISourceTransport Connect(BrokerLife from, int broker) => new Transport(this, source, from.Time, broker);

    private sealed class Transport(WideAreaNetwork network, Site source, TimeProvider time, int broker)
        : ISourceTransport
    {
        private BrokerLife? _peer;

        public long ReceivedBytes { get; private set; }

        public object? Connection { get; private set; }

        public async Task<TResponse> CallAsync<TRequest, TResponse>(
            TRequest request, TimeSpan silenceMax, CancellationToken cancellationToken)
            where TRequest : IRequest<TRequest, TResponse>
            where TResponse : IWireFields<TResponse>
        {
            var answer = await ExchangeAsync().WaitAsync(cancellationToken);
            if (answer?.From != _peer)
            {
                _peer = answer?.From;
                Connection = new object();
            }

            ReceivedBytes += answer?.Bytes ?? 0;
            return answer is { IsOk: true }
                ? answer.Body
                : throw new SourceException(answer?.Message ?? $"Broker {broker} has sent nothing for {silenceMax}.");

            async Task<Answer<TResponse>?> ExchangeAsync()
            {
                var sentAt = time.GetTimestamp();
                if (!await TryCrossAsync(sentAt, silenceMax))
                {
                    return null;
                }

                var served = await source.CallAsync<TRequest, TResponse>(broker, request);
                var isDelivered = await TryCrossAsync(sentAt, silenceMax) && served.From is not { IsDead: true };
                return isDelivered ? served : null;
            }
        }

        private async Task<bool> TryCrossAsync(long sentAt, TimeSpan silenceMax)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(source.Random.Between(1, network._latencyMsMax)), time);
            while (network.IsCut && time.GetElapsedTime(sentAt) < silenceMax)
            {
                await Task.Delay(RetransmitInterval, time);
            }

            return !network.IsCut;
        }
    }
}
