using System.Text.Json;
using System.Text.Json.Serialization;

namespace ClusterLog.Chaos.Swarm.Drawing;

/// <summary>
/// Everything that happens in one run. A lane is a topic with settings, clients and commands of its own. The lanes
/// share a cluster, because starting one costs more than a lane does.
/// </summary>
internal sealed record Situation(int Seed, IReadOnlyList<Choice> Choices)
{
    /// <summary>How long senders send, unless a fault or command takes longer.</summary>
    public const int DurationMs = 20_000;

    private static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web)
    {
        Converters = { new JsonStringEnumConverter(allowIntegerValues: false) },
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public IEnumerable<int> Lanes =>
        Choices.Select(static choice => choice.Lane).Where(static lane => lane != Choice.Cluster).Distinct().Order();

    /// <summary>An upgrade counts, since it restarts the brokers.</summary>
    public bool HasFaults => Choices.Any(static choice => choice.Kind is FeatureKind.Fault or FeatureKind.Release);

    public IReadOnlyList<Choice> Of(int lane) => [.. Choices.Where(choice => choice.Lane == lane)];

    public IReadOnlyList<Choice> Of(FeatureKind kind) => [.. Choices.Where(choice => choice.Kind == kind)];

    /// <summary>Writes the seed, and then a line of JSON for each choice, so that people can delete some.</summary>
    public void Write(string path)
    {
        var choices = Choices.Select(static choice => JsonSerializer.Serialize(choice, Format));
        File.WriteAllLines(path, [JsonSerializer.Serialize(new Head(Seed), Format), .. choices]);
    }

    /// <exception cref="InvalidDataException">A line is not what <see cref="Write"/> writes.</exception>
    public static Situation Read(string path)
    {
        var lines = File.ReadAllLines(path);
        var head = Parse<Head>(path, 1, lines.FirstOrDefault() ?? "");
        var choices = new List<Choice>();
        for (var number = 2; number <= lines.Length; number++)
        {
            if (string.IsNullOrWhiteSpace(lines[number - 1]))
            {
                continue;
            }

            var choice = Parse<Choice>(path, number, lines[number - 1]);
            if (FeatureTable.Find(choice.Id) is not { } feature)
            {
                throw new InvalidDataException($"{path}, line {number}: there is no feature {choice.Id}.");
            }

            if (choice.Lane < 0 || choice.AtMs < 0 || feature.IsOfCluster != (choice.Lane == Choice.Cluster))
            {
                throw new InvalidDataException($"{path}, line {number}: {choice.Id} cannot have this lane or time.");
            }

            var isNumeric = choice.Kind == FeatureKind.Fault || choice.Name == SettingFeatures.Partitions;
            if (isNumeric && !int.TryParse(choice.Value, out _))
            {
                throw new InvalidDataException($"{path}, line {number}: the value of {choice.Id} must be a number.");
            }

            if (choice.Kind == FeatureKind.Release && choices.Exists(static other => other.Kind == FeatureKind.Release))
            {
                throw new InvalidDataException($"{path}, line {number}: a situation can have only one upgrade.");
            }

            choices.Add(choice);
        }

        return new Situation(head.Seed, choices);
    }

    private static T Parse<T>(string path, int number, string line)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(line, Format) ?? throw new JsonException("Found null.");
        }
        catch (JsonException error)
        {
            var expected = number == 1
                ? """a seed, as in {"seed":1}"""
                : """a choice, as in {"lane":1,"kind":"Sender","name":"native"}""";
            throw new InvalidDataException($"{path}, line {number}: expected {expected}.", error);
        }
    }

    private sealed record Head(int Seed);
}
