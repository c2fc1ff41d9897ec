using System.Text;
using System.Text.Json.Nodes;
using ClusterLog.Client.Provisioning;
using ClusterLog.Client.Provisioning.Exporting;
using ClusterLog.Client.Provisioning.Syntax;

namespace ClusterLog.Client.Testing.Tests.Provisioning;

public sealed class DefinitionFileTests
{
    private const string Yaml = "topics:\n  - name: no\n    partitions: 007\n    settings:\n      cleanup: 1e3\n";

    public static TheoryData<string, string> Forms => new()
    {
        { "utf-8", Yaml },
        { "utf-8", "\uFEFF" + Yaml.Replace("\n", " # comment\r\n") },
        { "utf-16", "\uFEFF" + Yaml },
        { "utf-16BE", Yaml },
        { "latin1", "# caf\u00E9\n" + Yaml },
        { "utf-8", Yaml.Replace("  ", "\t") },
        { "utf-8", Yaml.Replace(" ", "\u00A0") },
        { "utf-8", $"```yaml\n{Yaml}```\n" },
        { "utf-8", $"---\nqueues: []\n---\n{Yaml}---\n{Yaml}" },
        { "utf-8", "x-a: &a {partitions: 7, name: b}\ntopics: [{<<: *a, name: no, settings: {cleanup: 1e3}}]" },
        { "utf-8", """/* a */ {"Topics": [{"name": "no", "partitions": 7, "settings": {"cleanup": 1e3},},]} {}""" },
    };

    [Theory]
    [MemberData(nameof(Forms))]
    public void Add_AnyWayOfSaving_ReadsTheSameTopic(string encoding, string text)
    {
        var definition = new ClusterDefinition().Add(Encoding.GetEncoding(encoding).GetBytes(text), "f");
        definition.Validate();
        var topic = Assert.Single(definition.Declarations.Topics.Values);
        Assert.Equal(("no", 7, "1e3"), (topic.Name, topic.Partitions, topic.Settings["cleanup"]));
    }

    [Theory]
    [InlineData("topics:\n- name: a\n  name: b", "f:3:3: topic 'a': 'name' is repeated; it is also on line 2")]
    [InlineData(" \n", "f: the file is empty")]
    [InlineData("topcs: []", "f:1:1: unknown key 'topcs'; did you mean 'topics'?")]
    [InlineData("topics:\n- {name: a, partitions: 1e3}", "f:2:25: topic 'a': 'partitions' must be a whole number")]
    [InlineData("topics: [a, {name: a, replicas: 1}]", "f:1:13: topic 'a': it is declared differently at f:1")]
    [InlineData("bindings:\n- exchange: a\n  queue: b\n  routingKey: #", "'routingKey' has no value")]
    [InlineData("{\n \"topics\": [{\"name\": \"a\"} {}]}", "f:2:27: invalid JSON")]
    [InlineData("acls: [{principal: a, topic: a*b, allow: read}]", "f:1:8: ACL for 'a': 'a*b' is not a pattern")]
    [InlineData("topics: &a [*a]", "f:1:13: there is no anchor 'a'")]
    public void Validate_Mistake_NamesItsPlace(string text, string expected) =>
        Assert.Contains(expected, ErrorsOf(text));

    [Fact]
    public void Validate_BeyondALimit_SaysWhich()
    {
        var bomb = Enumerable.Range(1, 25).Select(static i => $"x-{i}: &a{i} [*a{i - 1}, *a{i - 1}]\n");
        Assert.Contains("aliases expand to over", ErrorsOf("x-0: &a0 x\n" + string.Concat(bomb)));
        Assert.Contains("nested more than 32 deep", ErrorsOf("a: " + new string('[', 5_000)));
        Assert.Contains("nested more than 32 deep", ErrorsOf(new string('[', 5_000)));
        Assert.Contains("the file is over", ErrorsOf(new string('#', FileLimits.FileBytesMax + 1)));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public void Validate_MutatedFiles_FailOnlyWithLocatedErrors()
    {
        const string Alphabet = "{}[]:,-#&*!|>'\"\\\t\n ?%@`<0a\u00E9\0";
        for (var seed = 0; seed < 1_500; seed++)
        {
            var (random, text) = (new Random(seed), new StringBuilder(ApplyTests.Everything));
            for (var edits = random.Next(1, 4); edits > 0; edits--)
            {
                var at = random.Next(text.Length - 3);
                text.Remove(at, random.Next(3)).Insert(at, Alphabet[random.Next(Alphabet.Length)]);
            }

            var error = Record.Exception(() => new ClusterDefinition().Text($"{text}", "f").Validate());
            var isLocated = error is DefinitionException found && found.Errors.All(static one => one.Line > 0);
            Assert.True(error is null || isLocated, $"Seed {seed}: {error}");
        }
    }

    [Fact]
    public void Write_RandomText_IsReadBackExactly()
    {
        string[] parts =
            ["no", "1", "e3", " ", ": ", "#", "*", "\"", "'", "\n", "\t", "\u00E9", "\U0001F600", "\u0085", "<<"];
        for (var seed = 0; seed < 1_000; seed++)
        {
            var random = new Random(seed);
            var text = string.Concat(random.GetItems(parts, random.Next(5)));
            var arguments = new JsonObject { [text] = text };
            var binding = new JsonObject { ["exchange"] = "e", ["queue"] = "q", ["arguments"] = arguments };
            var yaml = YamlWriter.Write(new() { ["bindings"] = new JsonArray(binding) });
            var route = new ClusterDefinition().Text(yaml).Declarations.Routes.Values.SingleOrDefault()?.Route;
            var read = (route as Protocol.Routing.BindingDefinition)?.Arguments.GetValueOrDefault(text);
            Assert.True(JsonNode.DeepEquals(read, JsonValue.Create(text)), $"Seed {seed}: {yaml}");
        }
    }

    private static string ErrorsOf(string text) =>
        Assert.Throws<DefinitionException>(new ClusterDefinition().Text(text, "f").Validate).Message;
}
