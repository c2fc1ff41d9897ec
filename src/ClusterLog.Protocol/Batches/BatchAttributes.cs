namespace ClusterLog.Protocol.Batches;

/// <summary>The 16 bits of a batch header that say how its records are to be read.</summary>
/// <remarks>
/// <code>
/// bits  0-2   compression of the records, see CompressionType
///       3-5   format of the records, 0 = ours, 1 = Kafka's, see KafkaBatch
///       6     control: written by the broker, not for consumers
///       7     unused: the produce request says whether a batch is transactional
///       8     compacted: records were taken out by a broker, see CompactedBatch
///       9     has a delivery block before the records, see DeliveryBlock
///       10    in Kafka's format only: every record has the batch's timestamp, the time of the append
///       11-15 reserved, 0
/// </code>
/// </remarks>
internal readonly record struct BatchAttributes(ushort Bits)
{
    private const int CompressionMask = 0b0000_0111;
    private const int FormatMask = 0b0011_1000;
    private const int FormatShift = 3;
    private const int ControlBit = 1 << 6;
    private const int TransactionalBit = 1 << 7;
    private const int CompactedBit = 1 << 8;
    private const int DeliveriesBit = 1 << 9;
    private const int AppendTimeBit = 1 << 10;
    private const int ReservedMask = 0xFC00;
    private const int KafkaFormat = 1 << FormatShift;

    /// <summary>Those of a <see cref="TransactionMarker"/>.</summary>
    public static BatchAttributes Control => new(ControlBit);

    /// <summary>Those of an uncompressed <see cref="KafkaBatch"/>.</summary>
    public static BatchAttributes Kafka => new(KafkaFormat);

    /// <summary>How the records are compressed.</summary>
    public CompressionType Compression => (CompressionType)(Bits & CompressionMask);

    /// <summary>0 for native records, 1 for Kafka's.</summary>
    public int RecordFormat => (Bits & FormatMask) >> FormatShift;

    /// <summary>Whether the batch is a <see cref="KafkaBatch"/>.</summary>
    public bool IsKafka => (Bits & FormatMask) == KafkaFormat;

    /// <summary>Whether the timestamp deltas in a <see cref="KafkaBatch"/> count as 0.</summary>
    public bool HasAppendTime => (Bits & AppendTimeBit) != 0;

    /// <summary>Whether the batch is the broker's own and not for consumers.</summary>
    public bool IsControl => (Bits & ControlBit) != 0;

    /// <summary>Whether the batch is part of a transaction.</summary>
    public bool IsTransactional => (Bits & TransactionalBit) != 0;

    /// <summary>Whether a broker has taken records out of the batch; never set by a producer.</summary>
    public bool IsCompacted => (Bits & CompactedBit) != 0;

    /// <summary>Whether records say something about their delivery, in a <see cref="DeliveryBlock"/>.</summary>
    public bool HasDeliveries => (Bits & DeliveriesBit) != 0;

    /// <summary>These attributes, with another compression.</summary>
    public BatchAttributes With(CompressionType compression) => new((ushort)((Bits & ~CompressionMask) | (int)compression));

    /// <summary>These attributes, with the mark of a compacted batch.</summary>
    public BatchAttributes AsCompacted() => new((ushort)(Bits | CompactedBit));

    /// <summary>These attributes, with <see cref="HasAppendTime"/>.</summary>
    public BatchAttributes WithAppendTime() => new((ushort)(Bits | AppendTimeBit));

    /// <summary>These attributes, for records that are rewritten in the native encoding.</summary>
    public BatchAttributes AsNative() => new((ushort)(Bits & ~(FormatMask | AppendTimeBit)));

    /// <summary>These attributes, with or without a delivery block.</summary>
    public BatchAttributes WithDeliveries(bool hasDeliveries) =>
        new((ushort)(hasDeliveries ? Bits | DeliveriesBit : Bits & ~DeliveriesBit));

    /// <summary>Whether a bit is set that has no meaning in this version.</summary>
    public bool HasReservedBits => (Bits & (IsKafka ? ReservedMask & ~AppendTimeBit : ReservedMask)) != 0;
}
