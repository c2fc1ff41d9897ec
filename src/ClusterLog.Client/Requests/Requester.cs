using System.Security.Cryptography;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Requests;

/// <summary>Sends requests and waits for their replies. Thread safe; disposed after the access to the cluster has ended.</summary>
internal sealed class Requester(ClusterAccess access) : IAsyncDisposable
{
    // Only callers that await nothing get there.
    private const int RequestsMax = 100_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, ReplyReader> _readers = new(StringComparer.Ordinal);
    private readonly string _id = RandomNumberGenerator.GetHexString(16, lowercase: true);
    private Producer? _producer;
    private long _lastRequest;
    private int _underWay;

    /// <summary>Sends a request and completes with its reply.</summary>
    public async Task<ConsumedRecord> SendAsync(
        string topic, ReadOnlyMemory<byte> value, RequestOptions options, CancellationToken cancellationToken)
    {
        var deadline = access.Time.GetUtcNow() + options.Timeout;
        var reader = GetReader(options.ReplyTopic);
        using var limit = new CancellationTokenSource(options.Timeout, access.Time);
        using var any = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, reader.Ended, cancellationToken);
        try
        {
            if (Interlocked.Increment(ref _underWay) > RequestsMax)
            {
                throw new ClusterLogException(
                    ErrorCode.TooManyRequests,
                    $"Too many requests are waiting for replies; the limit is {RequestsMax} per client.");
            }

            // Not before the reader is in place: else the reply might come where nobody reads yet.
            var partition = await reader.Partition.WaitAsync(any.Token).ConfigureAwait(false);
            var address = new ReplyAddress(
                partition, $"{_id}-{Interlocked.Increment(ref _lastRequest)}", deadline.ToUnixTimeMilliseconds());
            var request = new ProducerRecord(topic, value)
            {
                Key = options.Key,
                Headers = address.AddTo(options.Headers),
                Priority = options.Priority,
                RoutingKey = options.RoutingKey,
            };
            var reply = await ExchangeAsync(reader, address.Correlation, request, any.Token).ConfigureAwait(false);
            return reply.GetHeader(ReplyAddress.ErrorHeader) is { } reason ? throw new RequestFailedException(reason) : reply;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            if (reader.Ended.IsCancellationRequested)
            {
                await reader.Completion.ConfigureAwait(false);
            }

            throw new ClusterLogException(
                ErrorCode.RequestTimedOut,
                $"The request to '{topic}' got no reply within {HumanFormat.ExactDuration(options.Timeout)}.");
        }
        finally
        {
            Interlocked.Decrement(ref _underWay);
        }
    }

    /// <summary>What sends requests, and replies too: each at once, and not when there are more.</summary>
    public Producer GetProducer()
    {
        lock (_gate)
        {
            access.ThrowIfDisposed();
            return _producer ??= new Producer(access, new ProducerOptions { Linger = TimeSpan.Zero, Name = "requests" });
        }
    }

    public async ValueTask DisposeAsync()
    {
        // Nothing is added here any more, since the access to the cluster has ended.
        Producer? producer;
        ReplyReader[] readers;
        lock (_gate)
        {
            (producer, readers) = (_producer, [.. _readers.Values]);
        }

        foreach (var reader in readers)
        {
            await reader.DisposeAsync().ConfigureAwait(false);
        }

        if (producer is not null)
        {
            await producer.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task<ConsumedRecord> ExchangeAsync(
        ReplyReader reader, string correlation, ProducerRecord request, CancellationToken cancellationToken)
    {
        var reply = reader.Expect(correlation);
        try
        {
            await GetProducer().ProduceAsync(request, cancellationToken).ConfigureAwait(false);
            return await reply.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            reader.Forget(correlation);
        }
    }

    /// <summary>The one that reads the topic; another if that has ended.</summary>
    private ReplyReader GetReader(string topic)
    {
        lock (_gate)
        {
            access.ThrowIfDisposed();
            if (!_readers.TryGetValue(topic, out var reader) || reader.Ended.IsCancellationRequested)
            {
                _readers[topic] = reader = new ReplyReader(access, topic);
            }

            return reader;
        }
    }
}
