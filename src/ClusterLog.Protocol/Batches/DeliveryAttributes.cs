using System.Buffers.Binary;
using System.Security.Cryptography;

namespace ClusterLog.Protocol.Batches;

/// <summary>What a record says about its delivery as work. The default is a record that says nothing.</summary>
/// <param name="Priority">0 to <see cref="PriorityMax"/>, the most urgent.</param>
/// <param name="NotBefore">When it is due, in Unix ms, at most <see cref="NotBeforeMax"/>; 0 for at once.</param>
/// <param name="RoutingKey">Words between dots, at most <see cref="RoutingKeyBytesMax"/> bytes of UTF-8; empty for none, never null.</param>
internal readonly record struct DeliveryAttributes(byte Priority, long NotBefore, string RoutingKey)
{
    /// <summary>The highest priority.</summary>
    public const byte PriorityMax = 31;

    /// <summary>The last millisecond of the year 9999: what most languages can tell the time of.</summary>
    public const long NotBeforeMax = 253_402_300_799_999;

    /// <summary>The most bytes of a routing key, as in AMQP 0-9-1.</summary>
    public const int RoutingKeyBytesMax = 255;

    // Null for an empty one, so that the default equals what says nothing.
    private readonly string? _routingKey = OrNull(RoutingKey);

    /// <summary>The most bytes of a message id.</summary>
    public const int MessageIdBytesMax = 255;

    private readonly string? _messageId;

    /// <summary>Words between dots; empty for none.</summary>
    public string RoutingKey
    {
        get => _routingKey ?? string.Empty;
        init => _routingKey = OrNull(value);
    }

    /// <summary>
    /// What the record is known by when it comes again, at most <see cref="MessageIdBytesMax"/> bytes of UTF-8; empty for none. Says
    /// nothing about its delivery as work.
    /// </summary>
    public string MessageId
    {
        get => _messageId ?? string.Empty;
        init => _messageId = OrNull(value);
    }

    /// <summary>
    /// What stands for the record's key, by <see cref="HashOf"/>; 0 for nothing. In a batch all records with keys have one, or none has.
    /// </summary>
    public ulong KeyHash { get; init; }

    /// <summary>From when subscriptions no longer deliver the record, in Unix ms, at most <see cref="NotBeforeMax"/>; 0 for never.</summary>
    public long ExpiresAt { get; init; }

    /// <summary>Whether the record says nothing.</summary>
    public bool IsNone => Priority == 0 && NotBefore == 0 && _routingKey is null && _messageId is null && KeyHash == 0 && ExpiresAt == 0;

    /// <summary>The first 64 bits of a key's SHA-256, little-endian, and never 0. It is in logs, and must never change.</summary>
    public static ulong HashOf(ReadOnlySpan<byte> key)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(key, hash);
        return Math.Max(1, BinaryPrimitives.ReadUInt64LittleEndian(hash));
    }

    /// <summary>
    /// What a copy of the record says: it is due at once, never expires, and has no message id, by which it would be taken for the same. Whether
    /// its key has a hash is up to who writes its batch.
    /// </summary>
    public DeliveryAttributes OfCopy() => this with { NotBefore = 0, MessageId = string.Empty, KeyHash = 0, ExpiresAt = 0 };

    private static string? OrNull(string? text) => string.IsNullOrEmpty(text) ? null : text;
}
