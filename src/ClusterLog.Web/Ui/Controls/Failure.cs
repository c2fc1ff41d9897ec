using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Web.Ui.Controls;

/// <summary>Turns the failure of a user's action into a message.</summary>
internal static class Failure
{
    /// <summary>Whether the cluster or input validation rejected the action, as opposed to a bug.</summary>
    public static bool IsExpected(Exception error) =>
        error is ClusterLogException or ArgumentException or FormatException or OverflowException or TimeoutException;

    public static string Describe(Exception error) => error switch
    {
        ClusterLogException { Code: ErrorCode.AccessDenied } => $"Access denied. {error.Message}",
        ClusterLogException { IsOutcomeUnknown: true } => $"{error.Message} The change may have been applied.",
        ArgumentException argument => InputErrors.MessageOf(argument),
        OverflowException => "A number is too large.",
        _ => IsExpected(error) ? error.Message : "Unexpected error. See the broker's log.",
    };
}
