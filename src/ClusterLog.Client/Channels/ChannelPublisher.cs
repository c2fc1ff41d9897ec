using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Channels;

/// <summary>
/// Sends a client's messages in batches, one at a time and to one broker, so that they stay in order even if a quota
/// refuses a batch. Thread safe.
/// </summary>
internal sealed class ChannelPublisher(ClusterAccess access)
{
    private const int BatchBytesMax = 256 << 10;

    /// <summary>Beyond this many unsent bytes, a publish fails with TooManyRequests.</summary>
    private const int WaitingBytesMax = 64 << 20;

    private const int OverheadBytes = 128;

    private readonly Lock _gate = new();
    private readonly Queue<Waiting> _waiting = [];
    private long _waitingBytes;
    private bool _isSending;
    private BrokerAddress? _broker;

    public Task<int> PublishAsync(ChannelKey channel, ReadOnlyMemory<byte> value)
    {
        if (ChannelLimits.Refuse(channel.Name.Length, value.Length) is var (code, text))
        {
            return Task.FromException<int>(new ClusterLogException(code, text));
        }

        var waiting = new Waiting(new(channel, value.ToArray()));
        lock (_gate)
        {
            if (_waitingBytes + waiting.SizeBytes > WaitingBytesMax)
            {
                return Task.FromException<int>(new ClusterLogException(
                    ErrorCode.TooManyRequests, $"{_waitingBytes} bytes of messages are waiting to be published."));
            }

            _waiting.Enqueue(waiting);
            _waitingBytes += waiting.SizeBytes;
            if (!_isSending)
            {
                _isSending = true;
                access.AwaitOnDispose(Task.Run(RunAsync));
            }
        }

        return waiting.Task;
    }

    private async Task RunAsync()
    {
        while (TakeBatch() is { Count: > 0 } batch)
        {
            try
            {
                var request = new PublishToChannelsRequest(batch.ConvertAll(static one => one.Message));
                var sending = await access.RetryAsync(token => TrySendAsync(request, token), CancellationToken.None)
                    .ConfigureAwait(false);
                foreach (var (waiting, result) in batch.Zip((await sending.ConfigureAwait(false)).Results))
                {
                    waiting.Complete(result);
                }
            }
            catch (Exception error)
            {
                _broker = null;
                batch.ForEach(waiting => waiting.TrySetException(error));
            }
        }
    }

    private List<Waiting> TakeBatch()
    {
        lock (_gate)
        {
            var (batch, bytes) = (new List<Waiting>(), 0);
            while (batch.Count < ChannelLimits.ItemsMax && _waiting.TryPeek(out var next)
                && (batch.Count == 0 || bytes + next.SizeBytes <= BatchBytesMax))
            {
                batch.Add(_waiting.Dequeue());
                bytes += next.SizeBytes;
            }

            _waitingBytes -= bytes;
            _isSending = batch.Count > 0;
            return batch;
        }
    }

    /// <summary>Throws only if nothing was published. An unknown outcome is returned, to prevent a retry.</summary>
    private async Task<Task<PublishToChannelsResponse>> TrySendAsync(
        PublishToChannelsRequest request, CancellationToken cancellationToken)
    {
        var connection = await ConnectAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var response = await connection
                .SendAsync<PublishToChannelsRequest, PublishToChannelsResponse>(
                    request, access.Options.RequestTimeout, cancellationToken)
                .ConfigureAwait(false);
            if (response.Results.All(static one => one.Error == ErrorCode.MetadataNotAvailable))
            {
                throw new ClusterLogException(ErrorCode.MetadataNotAvailable, response.Results[0].Message);
            }

            return Task.FromResult(response);
        }
        catch (ClusterLogException error) when (error.IsOutcomeUnknown)
        {
            return Task.FromException<PublishToChannelsResponse>(error);
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.ShuttingDown or ErrorCode.MetadataNotAvailable)
        {
            _broker = null;
            throw;
        }
    }

    private async Task<BrokerConnection> ConnectAsync(CancellationToken cancellationToken)
    {
        ClusterLogException? last = null;
        foreach (var broker in _broker is { } current ? [current] : access.Metadata.GetCandidates())
        {
            try
            {
                _broker = null;
                var connection = await access.Connections.GetAsync(broker, Lane.Channels).WaitAsync(cancellationToken)
                    .ConfigureAwait(false);
                _broker = broker;
                return connection;
            }
            catch (ClusterLogException error) when (error.IsTransient)
            {
                last = error;
            }
        }

        throw last!;
    }

    private sealed class Waiting(ChannelPublication message)
        : TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public ChannelPublication Message => message;

        public int SizeBytes => OverheadBytes + message.Channel.Name.Length + message.Value.Length;

        public void Complete(PublicationResult result)
        {
            if (result.Error == ErrorCode.None)
            {
                SetResult(result.Receivers);
            }
            else
            {
                SetException(new ClusterLogException(result.Error, result.Message));
            }
        }
    }
}
