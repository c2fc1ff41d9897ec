using System.Text;

namespace ClusterLog.Broker.State.Queues;

/// <summary>Why a record has failed, as one text: a line for each different reason, in the order in which they were first given.</summary>
internal static class ReasonList
{
    /// <summary>The most bytes that a queue keeps for a record, as UTF-8. A reason for which there is no room is left out.</summary>
    public const int BytesMax = 256;

    /// <summary>The list with one more reason, unless that is empty, is there already, or has no room.</summary>
    public static string Add(string list, string reason, int bytesMax = BytesMax)
    {
        var line = reason.Replace('\n', ' ');
        if (line.Length == 0 || list.Split('\n').Contains(line))
        {
            return list;
        }

        var longer = list.Length == 0 ? line : $"{list}\n{line}";
        return Encoding.UTF8.GetByteCount(longer) <= bytesMax ? longer : list;
    }
}
