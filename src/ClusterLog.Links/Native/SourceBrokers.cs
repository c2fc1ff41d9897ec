using ClusterLog.Client;
using ClusterLog.Client.Connections;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Links.Native;

/// <summary>The brokers of a native source, and a connection to each for everything but records. Thread safe.</summary>
internal sealed class SourceBrokers(SourceContext context, SourceDialer dialer) : IAsyncDisposable
{
    // No further broker is tried after this time. The next call starts with the next one.
    private static readonly TimeSpan SearchTimeMax = TimeSpan.FromSeconds(12);

    private readonly Lock _gate = new();
    private readonly Dictionary<BrokerAddress, SourceChannel> _channels = [];
    private volatile IReadOnlyList<MetadataBroker> _brokers = [];
    private BrokerAddress _preferred;
    private bool _isDisposed;

    /// <summary>Asks one broker after another, and learns the brokers' addresses.</summary>
    /// <returns>The answer, and the broker that gave it, whose metadata is current.</returns>
    public async Task<(DescribeSourceResponse Response, SourceChannel From)> DescribeAsync(
        DescribeSourceRequest request, CancellationToken cancellationToken)
    {
        var (time, candidates) = (context.Services.Time, Candidates());
        var startedAt = time.GetTimestamp();
        SourceException? failure = null;
        for (var i = 0; i < candidates.Length && (i == 0 || time.GetElapsedTime(startedAt) < SearchTimeMax); i++)
        {
            try
            {
                var channel = ChannelTo(candidates[i]);
                var response = await channel.CallAsync<DescribeSourceRequest, DescribeSourceResponse>(
                    request, TimeSpan.Zero, cancellationToken);
                _brokers = response.Brokers;
                Prefer(candidates[i]);
                return (response, channel);
            }
            catch (SourceException error)
            {
                // What a broker says explains more than that another one is unreachable.
                failure = failure is null || (IsUnanswered(failure) && !IsUnanswered(error)) ? error : failure;
                Prefer(candidates[(i + 1) % candidates.Length]);
            }
        }

        throw failure!;
    }

    /// <summary>Asks a broker of the last description.</summary>
    public async Task<TResponse> CallAsync<TRequest, TResponse>(
        int broker, TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse> =>
        await ChannelTo(AddressOf(broker)).CallAsync<TRequest, TResponse>(request, TimeSpan.Zero, cancellationToken);

    public BrokerAddress AddressOf(int broker) => _brokers.FirstOrDefault(one => one.Id == broker) is { } found
        ? new(found.Host, found.Port)
        : throw new SourceException($"The source has no broker {broker}.");

    /// <summary>A connection that the caller owns.</summary>
    public SourceChannel Open(BrokerAddress address) => new(context, dialer, address);

    public async ValueTask DisposeAsync()
    {
        SourceChannel[] channels;
        lock (_gate)
        {
            (channels, _isDisposed) = ([.. _channels.Values], true);
        }

        foreach (var channel in channels)
        {
            await channel.DisposeAsync();
        }
    }

    private static bool IsUnanswered(SourceException error) =>
        error.InnerException is ClusterLogException { IsUnanswered: true };

    private BrokerAddress[] Candidates()
    {
        BrokerAddress[] all;
        try
        {
            var advertised = _brokers.Select(static one => new BrokerAddress(one.Host, one.Port));
            all = [.. context.Definition.Bootstrap.Select(BrokerAddress.Parse).Union(advertised)];
        }
        catch (ArgumentException error)
        {
            throw new SourceException(error.Message, error);
        }

        lock (_gate)
        {
            var first = Math.Max(0, Array.IndexOf(all, _preferred));
            return all.Length > 0
                ? [.. all[first..], .. all[..first]]
                : throw new SourceException("The link has no address.");
        }
    }

    private void Prefer(BrokerAddress address)
    {
        lock (_gate)
        {
            _preferred = address;
        }
    }

    private SourceChannel ChannelTo(BrokerAddress address)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            return _channels.GetValueOrDefault(address) ?? (_channels[address] = Open(address));
        }
    }
}
