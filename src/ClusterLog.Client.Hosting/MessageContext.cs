using System.Diagnostics;
using ClusterLog.Client.Hosting.Sending;
using ClusterLog.Client.Requests;
using ClusterLog.Client.Telemetry;

namespace ClusterLog.Client.Hosting;

/// <summary>What a handler gets with a message. A unit test can pass <c>new MessageContext()</c>.</summary>
public sealed class MessageContext
{
    private static readonly Task<bool> Done = Task.FromResult(true);

    // Created by the first send, since most attempts have none.
    private SentMessages? _sent;

    /// <summary>The stored record, with its topic, offset, headers and message id.</summary>
    public ConsumedRecord Record { get; init; } = new(new("", 0), default, default, null, null, []);

    /// <summary>The record's key as text; null if it has none. For a binary key, use <see cref="Record"/>.</summary>
    public string? Key => Record.Key is { } key ? Serializers.Text.Deserialize(key) : null;

    /// <summary>The message that the handler gets, for middleware.</summary>
    public object? Message { get; init; }

    /// <summary>The name of the type that the record says it has; null if it has none.</summary>
    public string? MessageType => Record.GetHeader(MessageTypes.Header);

    /// <summary>The delivery from a queue, with its counts of deliveries and failures; null in a group.</summary>
    public LeasedRecord? Lease { get; init; }

    /// <summary>The service scope of this attempt.</summary>
    public IServiceProvider Services
    {
        get => field ?? throw new InvalidOperationException("This context was created without Services.");
        init;
    }

    /// <summary>Cancelled when the partition or the lease is lost, or a timeout expires.</summary>
    public CancellationToken CancellationToken { get; init; }

    /// <summary>What has been sent through this context, for a unit test to check.</summary>
    public IReadOnlyList<SentMessage> Sent => _sent?.ToList() ?? [];

    /// <summary>Null in a unit test.</summary>
    internal HandlerSends? Sends { get; init; }

    /// <summary>Takes the sent records instead, as the outbox does for a handler with an inbox.</summary>
    internal Action<ProducerRecord>? Redirect { get; init; }

    internal Reply Reply { get; set; }

    internal int SentCount => _sent?.Count ?? 0;

    internal IReadOnlyList<ProducerRecord> Records => [.. Sent.Select(static sent => sent.Record)];

    /// <inheritdoc cref="SendAsync{T}(ProducerRecord, T)"/>
    /// <param name="key">Messages with the same key go to the same partition.</param>
    public Task SendAsync<T>(string topic, T message, string? key = null)
    {
        // Binary keys can have the same text, so one that is passed on keeps its bytes.
        var isBinary = key is not null && key.Contains('\uFFFD', StringComparison.Ordinal) && key == Key;
        var record = isBinary ? new ProducerRecord(topic) { Key = Record.Key } : SendPipeline.RecordFor(topic, key);
        return SendAsync(record, message);
    }

    /// <summary>
    /// Sends a message if this attempt succeeds, in one transaction with the ack or the offset of the handled message.
    /// Completes when the message is buffered. An attempt can send up to 64 MiB. Thread safe.
    /// </summary>
    /// <exception cref="InvalidOperationException">The attempt has ended, or has sent too much.</exception>
    public Task SendAsync<T>(ProducerRecord record, T message)
    {
        ArgumentException.ThrowIfNullOrEmpty(record.Topic, nameof(record));
        if (Sends is null)
        {
            return Add(record, message);
        }

        if (Redirect is null && Sends.Refusal is { } reason)
        {
            throw new InvalidOperationException($"This handler cannot send through its context, because {reason}.");
        }

        return Sends.Pipeline.SendAsync(record, message, this, (sent, _) => Add(sent, message), CancellationToken);
    }

    internal void DiscardSentAfter(int count) => _sent?.DiscardAfter(count);

    internal void Close() => Interlocked.CompareExchange(ref _sent, SentMessages.None, null)?.Close();

    private static ReadOnlyMemory<byte>? Copy(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } present ? present.ToArray() : default(ReadOnlyMemory<byte>?);

    private Task<bool> Add(ProducerRecord record, object? message)
    {
        // The caller may reuse its memory, and its span will have ended by the commit.
        var headers = record.Headers?.Select(static header => header with { Value = Copy(header.Value) }).ToList();
        var caller = ClientTracing.IsOn ? Activity.Current : null;
        record = record with { Key = Copy(record.Key), Headers = TraceHeaders.With(headers, caller) };
        LazyInitializer.EnsureInitialized(ref _sent, static () => new SentMessages())
            .Add(new SentMessage(record, message), Redirect);
        return Done;
    }
}

/// <summary>A message that was sent through a <see cref="MessageContext"/>.</summary>
public sealed class SentMessage
{
    internal SentMessage(ProducerRecord record, object? message)
    {
        Record = record;
        Message = message;
    }

    /// <summary>Its topic, key and other properties.</summary>
    public ProducerRecord Record { get; }

    /// <summary>The message.</summary>
    public object? Message { get; }
}
