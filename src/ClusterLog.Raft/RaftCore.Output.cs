namespace ClusterLog.Raft;

internal sealed partial class RaftCore
{
    // Null from when one is taken until it is given back, or the next is needed.
    private RaftOutput? _output;
    private bool _flushDue;
    private bool _isCommitDue;
    private ulong _issuedSequence;
    private ulong _durableSequence;
    private int _ticksWithoutDurable;

    // What the last output told, to see what this one must tell.
    private Term _writtenTerm;
    private ReplicaId _writtenVote;
    private (RaftRole Role, ReplicaId Leader, Term Term) _toldState;
    private LogIndex _toldCommit;

    /// <summary>True when <see cref="TakeOutput"/> may have something to do.</summary>
    public bool HasOutput
        => (_flushDue && Role == RaftRole.Leader)
            || IsReadRoundDue
            || Commit != _toldCommit
            || IsHardStateChanged
            || _toldState != (Role, Leader, Term)
            || !ReferenceEquals(_toldConfiguration, Configuration)
            || _output is { HasAny: true };

    /// <summary>True when the disk has confirmed nothing for an election timeout, though something waits for it.</summary>
    public bool IsStorageStalled => _ticksWithoutDurable >= _options.ElectionTicks;

    private RaftOutput Output =>
        _output ??= Spares?.Outputs.Take() ?? new RaftOutput();

    private bool IsHardStateChanged => Term != _writtenTerm || _vote != _writtenVote
        || ConfigurationIndex != _writtenConfigurationIndex;

    /// <summary>
    /// What is to be done after the inputs so far. The output is the caller's from then on. Appends to followers are
    /// built here, so that however many proposals came in since the last call share messages.
    /// </summary>
    /// <param name="isBusy">Holds entries back while a small append is unanswered, so that they share the next.</param>
    public RaftOutput TakeOutput(bool isBusy = false)
    {
        if (_flushDue && Role == RaftRole.Leader)
        {
            FlushAppends(isBusy);
        }

        if (IsReadRoundDue)
        {
            StartReadRound();
        }

        if (_isResigning)
        {
            Resign();
        }

        (_flushDue, _isCommitDue) = (false, false);
        var output = Output;
        _output = null;
        output.Commit = Commit;
        output.StateChanged = _toldState != (Role, Leader, Term);
        output.ConfigurationChanged = !ReferenceEquals(_toldConfiguration, Configuration);
        if (IsHardStateChanged)
        {
            output.HardState = PendingHardState with
            {
                Commit = CommitBefore(output),
                ConfigurationIndex = ConfigurationIndexBeside(output),
            };
            _writtenConfigurationIndex = output.HardState.Value.ConfigurationIndex;
        }

        if (output.HardState is not null
            || output.Snapshot is not null
            || output.Entries.Count > 0
            || output.MessagesAfterDurable.Count > 0)
        {
            output.Token = IssueToken();
        }

        RememberWritten();
        return output;
    }

    /// <summary>
    /// Takes back the output that was taken last, to fill it again: the caller keeps neither it nor one of its lists. Who
    /// does not give it back costs a new one.
    /// </summary>
    public void Reuse(RaftOutput output)
    {
        output.Clear();
        if (Spares is null)
        {
            _output ??= output;
        }
        else
        {
            Spares.Outputs.Add(output);
        }
    }

    /// <summary>The disk is slow for a known reason, and does not hang: the time to a stall starts again.</summary>
    public void ExcuseStorageDelay() => _ticksWithoutDurable = 0;

    /// <summary>Lets go of the room that busier turns have left.</summary>
    public void TrimExcess()
    {
        _output = _output is { HasAny: true } ? _output : null;
        _down.TrimExcess();
        _forwarded?.TrimExcess();
    }

    /// <summary>
    /// The hint that may stand beside entries or a snapshot: a write torn between the two must not leave a commit index
    /// over what they replace, which nobody has committed.
    /// </summary>
    private LogIndex CommitBefore(RaftOutput output)
    {
        if (output.Snapshot is not null)
        {
            return _commitBeforeSnapshot;
        }

        return output.Entries.Count == 0 ? Commit : LogIndex.Min(Commit, output.Entries[0].Index.Previous);
    }

    private DurableToken IssueToken()
    {
        _issuedSequence++;
        return new DurableToken(Term, _log.LastIndex, _log.LastTerm, _issuedSequence);
    }

    private void RememberWritten()
    {
        _writtenTerm = Term;
        _writtenVote = _vote;
        _toldState = (Role, Leader, Term);
        _toldCommit = Commit;
        _toldConfiguration = Configuration;
        _handedOver = _log.LastIndex;
    }

    private void NoteDurable(ulong sequence)
    {
        if (sequence > _durableSequence)
        {
            _durableSequence = sequence;
            _ticksWithoutDurable = 0;
        }
    }

    private void TickStorage()
    {
        var waits = _durableSequence < _issuedSequence;
        _ticksWithoutDurable = waits ? _ticksWithoutDurable + (CountsTowardsTimeouts ? 1 : 0) : 0;
    }
}
