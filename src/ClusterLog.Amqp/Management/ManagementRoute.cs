using System.Text;

namespace ClusterLog.Amqp.Management;

/// <summary>One operation of the management API.</summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Template">The path after <c>/api/</c>. A segment in braces is a parameter.</param>
/// <param name="HandleAsync">Runs for a caller who is logged in.</param>
internal sealed record ManagementRoute(
    string Method, string Template, Func<ManagementCall, Task<ManagementReply>> HandleAsync)
{
    private readonly string[] _segments = Template.Split('/');

    public ManagementRoute(string method, string template, Func<ManagementCall, ManagementReply> handle)
        : this(method, template, call => Task.FromResult(handle(call)))
    {
    }

    public string Name => $"{Method} {Template}";

    /// <summary>A larger body gets 413.</summary>
    public int BodyBytesMax { get; init; } = 1 << 20;

    /// <summary>Whether it also answers while the broker cannot confirm that its metadata is current.</summary>
    public bool IsLocal { get; init; }

    public bool Matches(string[] path) => path.Length == _segments.Length
        && _segments.Zip(path).All(static pair => pair.First is ['{', ..] || pair.First == pair.Second);

    /// <summary>The parameters of a path that matches.</summary>
    public Dictionary<string, string> ParametersOf(string[] path) => _segments.Zip(path)
        .Where(static pair => pair.First is ['{', ..])
        .ToDictionary(static pair => pair.First[1..^1], static pair => pair.Second);

    /// <summary>Fails unless AMQP can carry the name.</summary>
    public static string RequireShort(string what, string name) => Encoding.UTF8.GetByteCount(name) <= byte.MaxValue
        ? name
        : throw ManagementException.BadRequest($"'{what}' can have at most {byte.MaxValue} bytes");
}
