using System.Text.Json.Nodes;

namespace ClusterLog.Schemas.Tests.Formats.Avro;

/// <summary>Generates schemas, and the changes that people make to them. A changed schema may be invalid.</summary>
internal sealed class RandomAvroSchemas(Random random, bool logicalTypes)
{
    private static readonly string[] Primitives =
        ["'null'", "'boolean'", "'int'", "'long'", "'float'", "'double'", "'bytes'", "'string'"];

    private static readonly string[] Logical =
    [
        "{'type':'int','logicalType':'date'}",
        "{'type':'int','logicalType':'time-millis'}",
        "{'type':'long','logicalType':'time-micros'}",
        "{'type':'long','logicalType':'timestamp-millis'}",
        "{'type':'long','logicalType':'timestamp-nanos'}",
        "{'type':'long','logicalType':'local-timestamp-micros'}",
        "{'type':'bytes','logicalType':'decimal','precision':6,'scale':3}",
        "{'type':'fixed','name':'N#','size':2,'logicalType':'decimal','precision':4,'scale':4}",
        "{'type':'fixed','name':'N#','size':16,'logicalType':'uuid'}",
    ];

    private int _names;

    public JsonNode Create() => Node(Record(3));

    public JsonNode Evolve(JsonNode schema)
    {
        var changed = schema.DeepClone();
        for (var changes = random.Next(1, 4); changes > 0; changes--)
        {
            Change(Pick([.. Objects(changed)]));
        }

        return changed;
    }

    private static JsonNode Node(string text) => JsonNode.Parse(AvroText.Json(text))!;

    private static IEnumerable<JsonObject> Objects(JsonNode? node) => node switch
    {
        JsonObject item => item.SelectMany(property => Objects(property.Value)).Prepend(item),
        JsonArray array => array.SelectMany(Objects),
        _ => [],
    };

    private T Pick<T>(T[] choices) => choices[random.Next(choices.Length)];

    private string Record(int depth)
    {
        var name = $"N{_names++}";
        var fields = Enumerable.Range(0, random.Next(1, 4)).Select(_ =>
            $"{{'name':'f{_names++}','type':{(random.Next(12) == 0 ? $"['null','{name}']" : Type(depth - 1))}}}");
        return AvroText.Record(string.Join(',', fields), name);
    }

    private string Type(int depth, bool inUnion = false) => random.Next(depth > 0 ? 11 : 6) switch
    {
        0 => $"{{'type':'enum','name':'N{_names++}','symbols':['A','B','NaN']}}",
        1 => $"{{'type':'fixed','name':'N{_names++}','size':{random.Next(1, 4)}}}",
        2 or 3 when logicalTypes => Pick(Logical).Replace("#", $"{_names++}"),
        6 => $"{{'type':'array','items':{Type(depth - 1)}}}",
        7 => $"{{'type':'map','values':{Type(depth - 1)}}}",
        8 => Record(depth),
        9 or 10 when !inUnion => Union(depth),
        _ => Pick(Primitives),
    };

    private string Union(int depth)
    {
        var branches = Enumerable.Range(0, random.Next(1, 5)).Select(_ => Type(depth - 1, inUnion: true));
        var distinct = branches.DistinctBy(
            text => Node(text) is JsonObject type ? $"{type["name"] ?? type["type"]}" : text.Trim('\''));
        return $"[{string.Join(',', distinct)}]";
    }

    private void Change(JsonObject target)
    {
        var isField = $"{target["name"]}".StartsWith('f');
        if (target["name"] is { } name && random.Next(4) == 0)
        {
            target["aliases"] = random.Next(3) == 0 ? new JsonArray() : new JsonArray($"{name}");
            target["name"] = isField ? $"f{_names++}" : Pick([$"N{_names++}", $"moved.{name}"]);
        }
        else if (target["fields"] is JsonArray fields)
        {
            var fallback = Pick(["", ",'default':1", ",'default':2"]);
            ChangeList(fields, $"{{'name':'f{_names++}','type':'int'{fallback}}}");
        }
        else if (target["symbols"] is JsonArray symbols)
        {
            ChangeList(symbols, $"'S{_names++}'");
            if (random.Next(3) == 0)
            {
                target["default"] = $"{symbols[0]}";
            }
        }
        else if (target["size"] is not null)
        {
            target["size"] = random.Next(1, 4);
        }
        else
        {
            ChangeType(target, isField ? "type" : target["items"] is null ? "values" : "items");
        }
    }

    private void ChangeType(JsonObject owner, string key)
    {
        // A recursive union keeps null as its first branch, so that values can end.
        if (owner[key] is JsonArray and [_, JsonValue reference] && $"{reference}".StartsWith('N'))
        {
            return;
        }

        if (owner[key] is JsonArray union && random.Next(4) > 0)
        {
            ChangeList(union, Type(1, inUnion: true));
            return;
        }

        owner[key] = (owner[key], random.Next(3)) switch
        {
            (JsonArray branches, _) => branches[0]!.DeepClone(),
            (var type, 0) => new JsonArray(Node(Pick(Primitives)), type!.DeepClone()),
            (JsonValue type, 1) => Node($"{type}" is "string" ? "'bytes'" : Pick(["'long'", "'double'", "'string'"])),
            _ => Node(Type(1)),
        };
    }

    /// <summary>Adds, removes or moves an item.</summary>
    private void ChangeList(JsonArray list, string addition)
    {
        var action = list.Count < 2 ? 0 : random.Next(3);
        var item = action == 0 ? Node(addition) : list[random.Next(list.Count)];
        list.Remove(item);
        if (action != 1)
        {
            list.Insert(random.Next(list.Count + 1), item);
        }
    }
}
