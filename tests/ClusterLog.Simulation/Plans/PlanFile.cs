using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Plans;

/// <summary>A <see cref="SimulationPlan"/> as JSON, with one line for each setting, client and fault.</summary>
internal static class PlanFile
{
    public const string Extension = ".json";

    private static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        IgnoreReadOnlyProperties = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,

        // After a rename, a plan must fail rather than run with another value.
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        Converters = { new JsonStringEnumConverter(), new FilterConverter() },
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { Customize } },
    };

    /// <exception cref="JsonException">The text is not a plan.</exception>
    public static SimulationPlan Parse(string text) =>
        JsonSerializer.Deserialize<SimulationPlan>(text, Options) ?? throw new JsonException("The plan is null.");

    public static string Format(SimulationPlan plan)
    {
        var text = new StringBuilder();
        Append(text, JsonSerializer.SerializeToNode(plan, Options), depth: 0);
        return text.Append('\n').ToString();
    }

    private static void Customize(JsonTypeInfo type)
    {
        if (type.Type == typeof(WorldSettings))
        {
            // A setting that is newer than a plan gets the same value in every replay.
            type.CreateObject = static () => new WorldSettings(new SimulatedRandom(0));
        }
        else if (type.Type == typeof(TopicConfig))
        {
            OmitDefaults(type, TopicConfig.Default);
        }
        else if (type.Type == typeof(SubscriptionSettings))
        {
            OmitDefaults(type, SubscriptionSettings.Default);
        }
        else if (type.Type == typeof(SimulationPlan))
        {
            type.Properties.Single(static property => property.Name == "description").Order = -1;
        }
    }

    /// <summary>Only for the product's settings, whose defaults never change.</summary>
    private static void OmitDefaults(JsonTypeInfo type, object defaults)
    {
        foreach (var property in type.Properties.Where(static property => property.Set is not null))
        {
            var defaultValue = property.Get!(defaults);
            property.ShouldSerialize = (_, value) => !Equals(value, defaultValue);
        }
    }

    private static void Append(StringBuilder text, JsonNode? node, int depth)
    {
        var indent = new string(' ', 2 * depth);
        if (node is JsonObject members && depth < 2)
        {
            var separator = "{\n";
            foreach (var (name, value) in members)
            {
                text.Append(separator).Append(indent).Append("  \"").Append(name).Append("\": ");
                Append(text, value, depth + 1);
                separator = ",\n";
            }

            text.Append('\n').Append(indent).Append('}');
        }
        else if (node is JsonArray { Count: > 0 } items)
        {
            var lines = items.Select(item => $"{indent}  {item!.ToJsonString(Options)}");
            text.Append("[\n").AppendJoin(",\n", lines).Append('\n').Append(indent).Append(']');
        }
        else
        {
            text.Append(node?.ToJsonString(Options) ?? "null");
        }
    }

    /// <summary>Stores a filter by its texts. Its predicate is code, and comes from the list of choices.</summary>
    private sealed class FilterConverter : JsonConverter<PlannedFilter>
    {
        public override PlannedFilter Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options)
        {
            var name = reader.GetString();
            return PlannedFilter.Choices.FirstOrDefault(filter => NameOf(filter) == name)
                ?? throw new JsonException($"The simulator has no filter '{name}'.");
        }

        public override void Write(Utf8JsonWriter writer, PlannedFilter value, JsonSerializerOptions options) =>
            writer.WriteStringValue(NameOf(value));

        private static string NameOf(PlannedFilter filter) => $"{filter.RoutingKeys};{filter.Condition}";
    }
}
