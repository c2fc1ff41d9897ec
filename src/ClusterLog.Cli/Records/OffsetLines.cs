using System.Globalization;
using System.Text;
using System.Text.Json;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Records;

/// <summary>A group's offsets as a file: a JSON object a line, so that people can read, sort and edit it.</summary>
internal static class OffsetLines
{
    /// <summary>The time where all records are processed, as `group reset --to` takes it.</summary>
    private const string Latest = "latest";

    /// <summary>A line for each partition in which the group has committed an offset.</summary>
    public static string Write(ConsumerGroupDescription group)
    {
        var text = new StringBuilder();
        foreach (var partition in group.Partitions)
        {
            if (partition.CommittedOffset is { } offset)
            {
                text.Append(CliJson.WriteLine(new OffsetLineJson
                {
                    Topic = partition.Partition.Topic,
                    Partition = partition.Partition.Partition,
                    Offset = offset.Value,
                    Time = partition.Lag == 0
                        ? Latest
                        : partition.OldestTimestamp?.UtcDateTime.ToString(RecordTime.Format, CultureInfo.InvariantCulture),
                    Metadata = partition.Metadata,
                    TopicId = partition.TopicId,
                    ClusterId = group.ClusterId == 0 ? null : $"{group.ClusterId:x16}",
                }));
            }
        }

        return text.ToString();
    }

    /// <summary>Reads to the end. The first line that is none of ours ends it with an error that names it.</summary>
    /// <param name="source">The lines.</param>
    /// <param name="byTime">Whether the times count, and not the offsets.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    public static async Task<IReadOnlyCollection<GroupPosition>> ReadAsync(
        Stream source, bool byTime, CancellationToken cancellationToken)
    {
        var positions = new Dictionary<TopicPartition, GroupPosition>();
        var objects = new JsonObjectReader(new LineReader(await InputEncoding.ToUtf8Async(source, isText: true, cancellationToken)));
        try
        {
            while (await objects.FillAsync(cancellationToken))
            {
                while (objects.Read() is { } next)
                {
                    using var document = next;
                    var position = Read(document.RootElement, byTime);
                    if (!positions.TryAdd(position.Partition, position))
                    {
                        throw new FormatException($"{position.Partition} is given twice");
                    }
                }
            }
        }
        catch (FormatException error)
        {
            throw new InvalidDataException($"Line {objects.Line}: {error.Message.TrimEnd('.')}. No offsets were changed.", error);
        }

        return positions.Count > 0
            ? positions.Values
            : throw new InvalidDataException("There are no offsets to set: the input is empty.");
    }

    private static GroupPosition Read(JsonElement json, bool byTime)
    {
        var topic = json.Text("topic") ?? throw JsonFields.Missing("topic");
        if (!TopicName.IsValid(topic))
        {
            throw new FormatException($"'{JsonFields.Shorten(topic)}' is not a valid topic name");
        }

        var partition = new TopicPartition(topic, (int?)json.Integer("partition", int.MaxValue) ?? throw JsonFields.Missing("partition"));
        var position = byTime
            ? ReadTime(json, partition)
            : StartPosition.AtOffset(json.Integer("offset", long.MaxValue) ?? throw JsonFields.Missing("offset"));
        return new GroupPosition(partition, position, json.Text("metadata") ?? string.Empty)
        {
            TopicId = ReadTopicId(json),
            ClusterId = ReadClusterId(json),
        };
    }

    private static long ReadClusterId(JsonElement json) =>
        json.Text("clusterId") is not { Length: > 0 } text ? 0
        : long.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id) ? id
        : throw new FormatException($"clusterId '{JsonFields.Shorten(text)}' is not a hexadecimal number");

    private static Guid ReadTopicId(JsonElement json) =>
        json.Text("topicId") is not { Length: > 0 } text ? Guid.Empty
        : Guid.TryParse(text, out var id) ? id
        : throw new FormatException($"topicId '{JsonFields.Shorten(text)}' is not a UUID");

    private static StartPosition ReadTime(JsonElement json, TopicPartition partition) => json.Text("time")?.ToLowerInvariant() switch
    {
        null => throw new FormatException($"{partition} has no time, so --by-time cannot set it"),
        Latest => StartPosition.Latest,
        "earliest" => StartPosition.Earliest,
        _ => StartPosition.AtTimestamp(json.Time("time")!.Value),
    };
}
