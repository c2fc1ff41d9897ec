using ClusterLog.Aws.Wire;

namespace ClusterLog.Aws.Resources;

/// <summary>Changes the tags of a queue or topic within AWS's limits.</summary>
internal static class Tags
{
    private const int CountMax = 50;
    private const string KeyRule = "Tag keys must be between 1 and 128 characters in length.";

    /// <summary>Null if there would be too many.</summary>
    public static Definition? Add(Definition definition, IEnumerable<KeyValuePair<string, string>> added)
    {
        var tags = new Dictionary<string, string>(definition.Tags);
        foreach (var (key, value) in added)
        {
            tags[key] = key.Length is 0 or > 128 ? throw AwsException.Invalid(KeyRule)
                : value.Length > 256 ? throw AwsException.Invalid("Tag values can have at most 256 characters.")
                : value;
        }

        return tags.Count <= CountMax ? definition with { Tags = tags } : null;
    }

    public static Definition Remove(Definition definition, Parameters keys) => keys.Texts() is [_, ..] removed
        ? definition with { Tags = definition.Tags.ExceptBy(removed, static tag => tag.Key).ToDictionary() }
        : throw AwsException.Invalid(KeyRule);
}
