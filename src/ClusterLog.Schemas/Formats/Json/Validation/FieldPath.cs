using System.Globalization;
using ClusterLog.Schemas.Formats.Json.Model;
using Json.Pointer;

namespace ClusterLog.Schemas.Formats.Json.Validation;

/// <summary>The path of a value in a payload. It becomes text, such as <c>$.lines[2].price</c>, on demand.</summary>
/// <param name="step">A pointer with the one segment that leads here from the parent.</param>
/// <param name="firstIndex">Added to an index, because the library counts <c>items</c> from the prefix's end.</param>
internal sealed class FieldPath(FieldPath? parent, SchemaLink link, JsonPointer step, int firstIndex)
{
    public int Depth { get; } = (parent?.Depth ?? 0) + 1;

    public SchemaLink Link => link;

    public static string Format(FieldPath? path) => path?.ToString() ?? "$";

    public override string ToString()
    {
        var segment = step.ToString()[1..];
        if (link.SelectsItem)
        {
            return $"{Format(parent)}[{firstIndex + int.Parse(segment, CultureInfo.InvariantCulture)}]";
        }

        var name = segment.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal);
        return Format(parent) + JsonText.PathSegment(name);
    }
}
