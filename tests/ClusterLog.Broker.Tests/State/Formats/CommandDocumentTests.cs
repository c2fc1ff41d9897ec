using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.State.Formats;

/// <summary>The storage format lists each declared kind, with as many required fields as its record has.</summary>
public sealed partial class CommandDocumentTests
{
    [Theory]
    [InlineData(typeof(IPartitionCommand), @"^\| `\[(\d+)(.*?)\]` \|")]
    [InlineData(typeof(QueueChange), @"^(?:change)? +\[(\d+) [A-Z]\w+((?:.*,\n)?.*)\]$")]
    public void StorageFormat_ListsTheDeclaredCommands(Type family, string layout)
    {
        var page = File.ReadAllText(Path.Combine(RepositoryRoot.Path, "docs/reference/storage-format.md"));
        var documented = Regex.Matches(page, layout, RegexOptions.Multiline).ToDictionary(
            static match => int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture),
            static match => CountRequired(match.Groups[2].Value));
        var declared = WireSamples.Cases(family)
            .ToDictionary(static type => type.GetCustomAttribute<CommandAttribute>()!.Kind);

        Assert.Equal(declared.Keys.Order(), documented.Keys.Order());
        foreach (var (kind, type) in declared)
        {
            // A hand-written layout has no generated count.
            if (type.GetProperty("RequiredFieldCount")?.GetValue(null) is int required)
            {
                Assert.Equal((type.Name, required), (type.Name, documented[kind]));
            }
        }
    }

    private static int CountRequired(string fields)
    {
        while (InnermostArray().IsMatch(fields))
        {
            fields = InnermostArray().Replace(fields, "array");
        }

        return fields.Split(',').Skip(1).Count(static field => !field.EndsWith('?'));
    }

    [GeneratedRegex(@"\[[^\[\]]*\]")]
    private static partial Regex InnermostArray();
}
