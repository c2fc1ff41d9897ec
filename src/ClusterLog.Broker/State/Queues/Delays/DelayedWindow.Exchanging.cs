using ClusterLog.Broker.State.Queues.Sorting;

namespace ClusterLog.Broker.State.Queues.Delays;

/// <content>What goes to the timetable, and what comes back.</content>
internal sealed partial class DelayedWindow
{
    // Beyond the horizon: those that are yet to go to the timetable, and how many are there or on their way.
    private List<SortedRecord> _later = [];
    private long _filed;

    /// <summary>Whether it counts on what a timetable has.</summary>
    public bool HasTimetable => _filed > 0;

    /// <summary>Whether the next records are to come from the timetable.</summary>
    public bool NeedsMore => IsLow && _filed + _later.Count > 0;

    /// <summary>Whether there is anything for <see cref="BeginExchange"/>.</summary>
    public bool NeedsExchange => NeedsMore || _later.Count >= RunRecords;

    private int RunRecords => recordsMax / 4;

    /// <summary>
    /// What is to go to the timetable now, and to come from it; null for nothing. <see cref="EndExchange"/> follows, before the next.
    /// </summary>
    /// <param name="aside">How many records the queue has aside.</param>
    public TimetableExchange? BeginExchange(long aside)
    {
        if (_filed > (2 * aside) + recordsMax)
        {
            // Most were deleted before their time, which may never come.
            GiveUpTimetable();
        }

        if (!NeedsExchange)
        {
            return null;
        }

        var exchange = new TimetableExchange(_later, IsLow ? recordsMax - RunRecords - _records.Count : 0, RunRecords, IsFirst: _filed == 0);
        (_filed, _later) = (_filed + _later.Count, []);
        return exchange;
    }

    /// <summary>Takes in what has come back, and what was put off meanwhile.</summary>
    /// <param name="exchange">With the records that the timetable has given.</param>
    /// <param name="rest">What it has still; null where it has failed, and has nothing any more.</param>
    public void EndExchange(TimetableExchange exchange, TimetableRest? rest)
    {
        if (rest is null)
        {
            GiveUpTimetable();
            return;
        }

        var records = exchange.Records;
        records.AddRange(_later);
        (_horizon, _filed, _later) = (rest.First, rest.Count, []);
        records.ForEach(record => Place(record));

        // Its room is used again: it would be garbage of the kind that is collected last.
        records.Clear();
        records.AddRange(_later);
        _later = _filed > 0 ? records : _later;
    }

    private void PutOff(in SortedRecord record)
    {
        if (_dropped > 0)
        {
            _dropped++;
        }
        else
        {
            _later.Add(record);
        }
    }

    private void GiveUpTimetable() => (_dropped, _filed, _later) = (_filed + _later.Count, 0, []);
}
