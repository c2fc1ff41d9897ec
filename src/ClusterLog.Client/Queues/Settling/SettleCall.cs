using ClusterLog.Protocol;

namespace ClusterLog.Client.Queues;

/// <summary>What is to become of some records, and the brokers' answers, which may come from several threads.</summary>
/// <param name="records">The records.</param>
/// <param name="verb">What is to become of them.</param>
/// <param name="delayMs">What the verb says; see <see cref="Protocol.Messages.SettledItem"/>.</param>
/// <param name="reason">For people; of failures.</param>
internal sealed class SettleCall(IReadOnlyList<LeasedRecord> records, SettleVerb verb, int delayMs = 0, string reason = "")
{
    private readonly TaskCompletionSource _answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ErrorCode[] _errors = new ErrorCode[records.Count];
    private ClusterLogException? _failure;
    private bool[]? _outdated;
    private bool _wasUnanswered;
    private int _open = records.Count;

    public IReadOnlyList<LeasedRecord> Records { get; } = records;

    public SettleVerb Verb { get; } = verb;

    public int DelayMs { get; } = delayMs;

    public string Reason { get; } = reason;

    /// <summary>The exception for the records' dead letters; empty for none.</summary>
    public string Details { get; init; } = "";

    /// <summary>For the originals of dead letters: the fingerprint that each record must have.</summary>
    public IReadOnlyList<long>? Fingerprints { get; init; }

    /// <summary>Completes when each record has its answer. Never fails.</summary>
    public Task Answered => _answered.Task;

    /// <summary>The answers by record: no error, where it was done. To be read when all are there.</summary>
    public IReadOnlyList<ErrorCode> Errors => _errors;

    /// <summary>In words, one of the errors that is not <see cref="ErrorCode.LeaseLost"/>; null if there is none.</summary>
    public ClusterLogException? Failure => _failure;

    /// <summary>The records that were refused since they are not the client's any more.</summary>
    public IReadOnlyList<LeasedRecord> Lost =>
        Array.IndexOf(_errors, ErrorCode.LeaseLost) < 0 ? [] : [.. Records.Where((_, i) => _errors[i] == ErrorCode.LeaseLost)];

    /// <summary>Whether any lease that is <see cref="Lost"/> may have been ended by this very call.</summary>
    public bool MayBeDone => _wasUnanswered
        && (_outdated is null || _errors.Where((error, i) => error == ErrorCode.LeaseLost && !IsOutdated(i)).Any());

    /// <summary>Whether <see cref="IsOutdated"/> holds for any record.</summary>
    public bool HasOutdated => _outdated is not null;

    /// <summary>Whether an ack left the record in the queue. Brokers before 0.3.0 do not report that.</summary>
    public bool IsOutdated(int index) => _outdated?[index] ?? false;

    /// <summary>Precedes the <see cref="Answer"/> for a record that an ack left in the queue.</summary>
    public void NoteOutdated(int index) =>
        LazyInitializer.EnsureInitialized(ref _outdated, () => new bool[_errors.Length])[index] = true;

    /// <summary>A request about some of the records has got no answer, and may have been served.</summary>
    public void NoteUnanswered() => _wasUnanswered = Verb != SettleVerb.Extend;

    /// <summary>Takes the answer for one record.</summary>
    public void Answer(int index, ErrorCode error)
    {
        if (error is not ErrorCode.None and not ErrorCode.LeaseLost)
        {
            var record = Records[index].Record;
            var reason = Verb == SettleVerb.Reject && error == ErrorCode.InvalidArgument
                ? "the queue has no dead-letter topic, and the broker could not add one. Set dead.letter.topic"
                : ErrorCodes.Describe(error);
            Fail(index, new ClusterLogException(
                error, $"Offset {record.Offset} of {record.Partition} cannot be settled ({Verb}): {reason}."));
            return;
        }

        Finish(index, error);
    }

    /// <summary>There is no answer for one record, or none that says more than this.</summary>
    public void Fail(int index, ClusterLogException error)
    {
        Interlocked.CompareExchange(ref _failure, error, null);
        Finish(index, error.Code);
    }

    private void Finish(int index, ErrorCode error)
    {
        _errors[index] = error;
        if (Interlocked.Decrement(ref _open) == 0)
        {
            _answered.SetResult();
        }
    }
}
