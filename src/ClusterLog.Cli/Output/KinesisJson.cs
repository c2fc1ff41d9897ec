using ClusterLog.Protocol.Routing;

namespace ClusterLog.Cli.Output;

internal sealed record KinesisStreamListJson(IReadOnlyList<KinesisStreamJson> Streams);

internal sealed record KinesisConsumerJson(string Name, IReadOnlyDictionary<string, string> Tags);

internal sealed record KinesisStreamJson(
    string Name, IReadOnlyDictionary<string, string> Tags, IReadOnlyList<KinesisConsumerJson> Consumers)
{
    public static KinesisStreamJson From(IGrouping<string, KinesisDefinition> stream) => new(
        stream.Key,
        stream.FirstOrDefault(static one => one.Consumer is null)?.Tags ?? new Dictionary<string, string>(),
        [.. from one in stream where one.Consumer is not null select new KinesisConsumerJson(one.Consumer!, one.Tags)]);
}
