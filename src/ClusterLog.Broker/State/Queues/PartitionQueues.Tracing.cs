namespace ClusterLog.Broker.State.Queues;

/// <content>Who was given what, as far as it is not in the log yet.</content>
internal sealed partial class PartitionQueues
{
    private readonly List<LeaseNote> _notes = [];

    /// <summary>Somebody was given records: the next entry says so.</summary>
    public void Note(LeaseNote note) => _notes.Add(note);

    private LeaseNote[] TakeNotes()
    {
        LeaseNote[] notes = [.. _notes];
        _notes.Clear();
        return notes;
    }
}
