using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Shares;

/// <summary>Parses the acknowledgements of one partition.</summary>
internal static class Acknowledgements
{
    /// <summary>Returns ascending ranges of one type each. Their ends are exclusive.</summary>
    /// <param name="renews">Whether the request has announced renewals.</param>
    /// <exception cref="KafkaErrorException">InvalidRequest.</exception>
    public static List<(long First, long End, AcknowledgeType Type)> Parse(AcknowledgedRange[] ranges, bool renews)
    {
        List<(long First, long End, AcknowledgeType Type)> parsed = [];
        foreach (var (first, last, types) in ranges)
        {
            if (first < (parsed.Count > 0 ? parsed[^1].End : 0) || last < first || last == long.MaxValue)
            {
                throw Invalid($"Acknowledged ranges must ascend without overlap; found {first} to {last}.");
            }

            if (types.Length != 1 && types.Length != last - first + 1)
            {
                throw Invalid($"Offsets {first} to {last} need one type, or one each; found {types.Length}.");
            }

            for (var i = 0; i < types.Length; i++)
            {
                Add(first + i, types.Length == 1 ? last + 1 : first + i + 1, types[i]);
            }
        }

        return parsed;

        void Add(long first, long end, AcknowledgeType type)
        {
            if (type < AcknowledgeType.Gap || type > (renews ? AcknowledgeType.Renew : AcknowledgeType.Reject))
            {
                throw Invalid($"Acknowledge type {(int)type} is not valid in this request.");
            }

            if (parsed is [.., var previous] && previous.End == first && previous.Type == type)
            {
                parsed[^1] = previous with { End = end };
            }
            else
            {
                parsed.Add((first, end, type));
            }
        }
    }

    private static KafkaErrorException Invalid(string message) => new(KafkaError.InvalidRequest, message);
}
