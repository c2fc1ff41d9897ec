using System.Globalization;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Delivery;

/// <summary>Where a record is stored. Its text is <c>orders/0@17</c>, as in the `dlq` commands.</summary>
internal sealed record RecordPosition(TopicPartition Partition, long Offset)
{
    public string Topic => Partition.Topic;

    /// <summary>Null if the text has another form. A queue's given name can contain both separators.</summary>
    public static RecordPosition? Parse(string text)
    {
        var slash = text.LastIndexOf('/');
        if (slash < 1
            || text[(slash + 1)..].Split('@') is not [var partitionText, var offsetText]
            || !int.TryParse(partitionText, NumberStyles.None, CultureInfo.InvariantCulture, out var partition)
            || !long.TryParse(offsetText, NumberStyles.None, CultureInfo.InvariantCulture, out var offset))
        {
            return null;
        }

        return new(new(text[..slash], partition), offset);
    }

    /// <summary>The text for a shell.</summary>
    public string ToArgument() => $"{ShellWord.Quote(Topic)}/{Partition.Partition}@{Offset}";

    public override string ToString() => $"{Partition}@{Offset}";
}
