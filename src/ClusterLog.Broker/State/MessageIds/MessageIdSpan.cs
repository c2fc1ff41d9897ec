namespace ClusterLog.Broker.State.MessageIds;

/// <summary>
/// Where in a partition's log the message ids stand that count still, and about how old they are: what a replica needs to find them again
/// after a start. Replicated: the same on all replicas at the same entry. One thread at a time.
/// </summary>
internal sealed class MessageIdSpan
{
    /// <summary>There are about so many marks at most. One part of the window is what ids may be kept for longer after a start.</summary>
    public const int MarksPerWindow = 16;

    private readonly List<MessageIdMark> _marks;

    public MessageIdSpan()
        : this(0, 0, 0, [])
    {
    }

    /// <summary>A span that was captured.</summary>
    public MessageIdSpan(long from, long end, long clockMs, List<MessageIdMark> marks)
    {
        (From, End, ClockMs, _marks) = (from, end, clockMs, marks);
    }

    /// <summary>No id below this offset counts any more.</summary>
    public long From { get; private set; }

    /// <summary>The offset behind the last batch with ids.</summary>
    public long End { get; private set; }

    /// <summary>
    /// How long, in milliseconds, the partition has had ids and a leader, as of the last command that said so. No broker's clock: that may
    /// be set back, and another's may differ.
    /// </summary>
    public long ClockMs { get; private set; }

    /// <summary>By offset.</summary>
    public IReadOnlyList<MessageIdMark> Marks => _marks;

    /// <summary>Whether no id counts.</summary>
    public bool IsEmpty => From == End;

    /// <summary>Whether the id of a committed record counts still, as far as the log's clock says.</summary>
    public bool Covers(long offset) => !IsEmpty && offset >= From;

    /// <summary>A batch with ids was committed.</summary>
    public void Add(long baseOffset, long nextOffset)
    {
        if (IsEmpty)
        {
            From = baseOffset;
        }

        End = nextOffset;
    }

    /// <summary>Time has passed: what is older than was to be kept counts no more.</summary>
    public void Apply(MessageIdClockCommand command)
    {
        ClockMs = Math.Max(ClockMs, command.ClockMs);
        var isMarkDue = _marks.Count == 0
            ? !IsEmpty
            : End > _marks[^1].End && ClockMs - _marks[^1].ClockMs >= command.KeepMs / MarksPerWindow;
        if (isMarkDue)
        {
            _marks.Add(new MessageIdMark(End, ClockMs));
        }

        var old = _marks.FindLastIndex(mark => ClockMs - mark.ClockMs >= command.KeepMs) + 1;
        if (old > 0)
        {
            From = _marks[old - 1].End;
            _marks.RemoveRange(0, old);
        }

        if (IsEmpty)
        {
            (From, End, ClockMs) = (0, 0, 0);
        }
    }

    /// <summary>
    /// How old the record at an offset is at least, in milliseconds, when the clock shows <see cref="ClockMs"/>; null where it came later.
    /// </summary>
    public long? AgeOf(long offset)
    {
        var mark = _marks.FindIndex(mark => mark.End > offset);
        return mark < 0 ? null : ClockMs - _marks[mark].ClockMs;
    }
}
