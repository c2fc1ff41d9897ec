using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Links;

/// <summary>The topic that a restored or mirrored topic continues. Message ids are derived from it.</summary>
/// <remarks>
/// A copy has a new topic id, and reuses the offsets that it missed. An id that is made of the original's topic id, the
/// position and the record's generation is the same in every copy, and differs from the id of every lost record.
/// </remarks>
/// <param name="TopicId">The id of the first topic in the chain of copies.</param>
/// <param name="WasRecovered">Whether a recovery from a lost majority may have reused that topic's offsets.</param>
/// <param name="Generation">How often the topic was restored or promoted.</param>
/// <param name="Copies">Its ends at the latest 32 of those times, oldest first.</param>
[WireRecord]
internal sealed partial record TopicLineage(
    Guid TopicId, bool WasRecovered, int Generation, IReadOnlyList<TopicEnds> Copies)
{
    /// <summary>Records that outlive more copies get new ids. Changing this needs a feature level.</summary>
    public const int CopiesMax = 32;

    /// <summary>The lineage of a topic that is no copy.</summary>
    public static TopicLineage StartingAt(Guid topicId, bool wasRecovered) => new(topicId, wasRecovered, 0, []);

    /// <summary>The lineage of a copy that takes its own records from these offsets on.</summary>
    public TopicLineage ContinuedAt(TopicEnds ends) =>
        this with { Generation = Generation + 1, Copies = [.. Copies.TakeLast(CopiesMax - 1), ends] };

    /// <summary>How often the topic had been restored or promoted when a record was written.</summary>
    public int GenerationOf(int partition, long offset)
    {
        var survived = 0;
        while (survived < Copies.Count && Copies[Copies.Count - 1 - survived].Contains(partition, offset))
        {
            survived++;
        }

        return Generation - survived;
    }

    public bool Equals(TopicLineage? other) => other is not null
        && TopicId == other.TopicId
        && WasRecovered == other.WasRecovered
        && Generation == other.Generation
        && Copies.SequenceEqual(other.Copies);

    public override int GetHashCode() => HashCode.Combine(TopicId, Generation);

    private void Validate(ref WireReader reader)
    {
        if (reader.Ok && Copies.Count > CopiesMax)
        {
            reader.Fail($"at most {CopiesMax} copies", $"{Copies.Count}");
        }
    }
}
