using System.Diagnostics.CodeAnalysis;

namespace ClusterLog.Client.Queues;

/// <summary>A record that this client has leased. Guarded by its <see cref="LeaseTable"/>, but for the token.</summary>
[SuppressMessage(
    "Design", "CA1001", Justification = "Handlers may ask the token at any time; without a timer its source holds nothing.")]
internal sealed class HeldLease(LeasedRecord record, TimeSpan length, long endsAt)
{
    private readonly CancellationTokenSource _ended = new();

    public LeasedRecord Record { get; private set; } = record;

    /// <summary>How long it lasts each time that it is extended.</summary>
    public TimeSpan Length { get; } = length;

    /// <summary>When it is over, as a timestamp of this client's clock.</summary>
    public long EndsAt { get; set; } = endsAt;

    /// <summary>Whether it is a <see cref="ZeroLease"/>, which is forgotten once somebody takes its record.</summary>
    public bool IsZero { get; init; }

    public LeaseState State { get; set; }

    /// <summary>Whether a broker is being asked to extend it.</summary>
    public bool IsExtending { get; set; }

    /// <summary>Cancelled when the record is not this client's any more. Any thread.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Only what extending or settling a lease needs.</summary>
    public static LeasedRecord WithoutPayload(LeasedRecord leased) =>
        leased with { Record = leased.Record with { Key = null, Value = null, Headers = [], Delivery = default } };

    /// <summary>Safe beside readers that extend or settle the lease: the fields that they use keep their values.</summary>
    public void ForgetPayload() => Record = WithoutPayload(Record);

    /// <summary>Cancels <see cref="Ended"/>, which runs what waits for that: not to be called under a lock.</summary>
    public void End() => _ended.Cancel();
}
