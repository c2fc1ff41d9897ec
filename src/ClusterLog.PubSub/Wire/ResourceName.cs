using System.Buffers;
using ClusterLog.Protocol.Text;

namespace ClusterLog.PubSub.Wire;

/// <summary>A name of the form <c>projects/PROJECT/COLLECTION/ID</c>.</summary>
internal readonly record struct ResourceName(string Project, string Collection, string Id)
{
    public const string Topics = "topics";
    public const string Subscriptions = "subscriptions";
    public const string Snapshots = "snapshots";

    private const int LengthMax = 255;

    private static readonly SearchValues<char> IdCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.~+%");

    /// <summary>Accepts more ids than <see cref="ParseNew"/>, because other protocols create them.</summary>
    public static ResourceName Parse(string text, string collection) =>
        TryParse(text, collection) ?? throw Invalid(collection, text);

    public static ResourceName? TryParse(string text, string collection) =>
        text.Split('/', 5) is ["projects", var project, var found, { Length: > 0 and <= LengthMax } id]
        && found == collection
        && IsProject(project)
        && !id.AsSpan().ContainsAnyExcept(IdCharacters)
            ? new(project, collection, id)
            : null;

    /// <summary>Applies Google's rules for a new resource.</summary>
    public static ResourceName ParseNew(string text, string collection) =>
        Parse(text, collection) is { Id: [var first, _, _, ..] id } name
        && char.IsAsciiLetter(first)
        && !id.StartsWith("goog", StringComparison.Ordinal)
            ? name
            : throw Invalid(collection, text);

    public static string ParseProject(string text) =>
        text.Split('/', 3) is ["projects", var project] && IsProject(project)
            ? project
            : throw Statuses.Invalid($"Invalid project name (name={PrintableText.Shorten(text)}). Use projects/ID.");

    public override string ToString() => $"projects/{Project}/{Collection}/{Id}";

    private static bool IsProject(string text) =>
        text.Length is > 0 and <= LengthMax && !text.AsSpan().ContainsAnyExceptInRange('!', '~');

    private static Grpc.Core.RpcException Invalid(string collection, string text) => Statuses.Invalid(
        $"Invalid [{collection}] name: (name={PrintableText.Shorten(text)}). Use projects/PROJECT/{collection}/ID. An "
        + "id has 3 to 255 letters, digits and -_.~+%, starts with a letter, and does not start with 'goog'.");
}
