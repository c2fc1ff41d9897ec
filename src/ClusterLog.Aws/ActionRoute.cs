using ClusterLog.Aws.Wire;
using Handler = System.Func<ClusterLog.Aws.AwsCall, System.Threading.Tasks.Task<ClusterLog.Aws.Wire.Reply?>>;

namespace ClusterLog.Aws;

/// <summary>An action's handler, and the names of its parameters with spaces between them.</summary>
internal sealed class ActionRoute(Handler handler, string fields)
{
    public Handler Handler => handler;

    public string[] Fields { get; } = fields.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    public static Handler Local(Func<AwsCall, Reply?> action) => call => Task.FromResult(action(call));

    public static Handler NoResult(Func<AwsCall, Task> action) => async call =>
    {
        await action(call);
        return null;
    };
}
