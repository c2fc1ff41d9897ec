using ClusterLog.Checking.Histories;

namespace ClusterLog.Chaos.Swarm.Ledgers;

/// <summary>One record that a sender has tried to send, and what became of it. The ledger's lock guards it.</summary>
/// <param name="Id">Its position in the ledger.</param>
/// <param name="Sender">The name of its sender.</param>
/// <param name="Body">Its value, which begins with its id.</param>
internal sealed record Entry(int Id, string Sender, string Body, TimeSpan SentAt)
{
    /// <summary>The header that filters test.</summary>
    public const string ColorHeader = "color";

    /// <summary>A delay from this length on outlasts every run. It is the longest that SQS allows.</summary>
    public static readonly TimeSpan LongDelay = TimeSpan.FromMinutes(15);

    public string? Key { get; init; }

    /// <summary>The partition that the sender chose.</summary>
    public int? Partition { get; init; }

    public TimeSpan? Delay { get; set; }

    public TimeSpan? Ttl { get; init; }

    public byte Priority { get; init; }

    public string? MessageId { get; init; }

    /// <summary>The confirmed record whose message id this one repeats.</summary>
    public Entry? Original { get; init; }

    public string? Color { get; init; }

    public string? RoutingKey { get; init; }

    /// <summary>Whether the sender keeps the order of records that are under way together.</summary>
    public bool IsSequenced { get; init; }

    /// <summary>Whether it is confirmed elsewhere, and brokers then pass it on to the topic at least once.</summary>
    public bool IsForwarded { get; init; }

    /// <summary>Whether it is confirmed even if the topic refuses it, as SNS does with a full queue.</summary>
    public bool IsDroppedIfRefused { get; init; }

    /// <summary>Failed means that it must never be seen: it was refused or aborted.</summary>
    public Outcome Outcome { get; set; } = Outcome.Unknown;

    public TimeSpan? AnsweredAt { get; set; }

    /// <summary>Why it was not confirmed.</summary>
    public string? Answer { get; set; }

    /// <summary>Where a sender or reader was told that it is.</summary>
    public Position? Position { get; set; }

    /// <summary>When its partition was first seen to start after it.</summary>
    public TimeSpan? GoneAt { get; set; }

    public List<Receipt> Receipts { get; } = [];

    public bool IsConfirmed => Outcome == Outcome.Ok;

    public bool IsDueAfterRun => Delay >= LongDelay;

    /// <summary>Whether this one was surely stored, if at all, before the other.</summary>
    public bool Precedes(Entry other)
    {
        if (!IsConfirmed)
        {
            return false;
        }

        var isInSequence = IsSequenced && Sender == other.Sender && Id < other.Id;
        return isInSequence || AnsweredAt <= other.SentAt;
    }

    public bool Equals(Entry? other) => ReferenceEquals(this, other);

    public override int GetHashCode() => Id;
}
