using System.Runtime.CompilerServices;

namespace ClusterLog.Client.Queues;

/// <summary>A record that this client has leased. Guarded by its <see cref="LeaseTable"/>, but for the token.</summary>
internal sealed class HeldLease(StrongBox<LeasedRecord> record, TimeSpan length, long endsAt)
{
    private CancellationTokenSource? _ended;

    /// <summary>Shared with the list that a receiver got, so its value never changes.</summary>
    public StrongBox<LeasedRecord> Box { get; private set; } = record;

    public ref readonly LeasedRecord Record => ref Box.Value;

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
    public CancellationToken Ended => Ending.Token;

    private CancellationTokenSource Ending => LazyInitializer.EnsureInitialized(ref _ended, static () => new());

    /// <summary>Only what extending or settling a lease needs.</summary>
    public static LeasedRecord WithoutPayload(LeasedRecord leased) =>
        leased with { Record = leased.Record with { Key = null, Value = null, Headers = [], Delivery = default } };

    /// <summary>Safe beside readers that extend or settle the lease: the fields that they use keep their values.</summary>
    public void ForgetPayload() => Box = new(WithoutPayload(Record));

    /// <summary>Cancels <see cref="Ended"/>, which runs what waits for that: not to be called under a lock.</summary>
    public void End() => Ending.Cancel();
}
