using ClusterLog.Broker.Controllers.Auditing;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.Services;

/// <summary>Records logins, denials and administrative changes. Thread-safe; never waits for the audit topic.</summary>
/// <param name="buffers">One for each <see cref="AuditCategory"/>.</param>
internal sealed class AuditLog(bool isEnabled, IReadOnlyList<AuditBuffer> buffers)
{
    /// <summary>The action of a login.</summary>
    public const string Login = "Login";

    /// <summary>The error message for a client that tries to change the audit topic.</summary>
    public const string ReadOnly = "The audit topic is read-only. The brokers' Audit settings control its retention.";

    private const int NameBytesMax = 300;
    private const int DetailBytesMax = 2048;

    /// <param name="action"><see cref="Login"/> or an API's name.</param>
    /// <param name="resource">Such as "topic:orders" or "cluster".</param>
    /// <param name="detail">Never a password, verifier or token.</param>
    /// <param name="countsRepeats">Whether repeats of a successful change are only counted, like other events.</param>
    public void Record(
        Caller caller,
        string action,
        string resource,
        AuditOutcome outcome,
        string detail = "",
        bool countsRepeats = false)
    {
        // Authorization's audit mode would be useless without its log messages.
        if (!isEnabled && outcome != AuditOutcome.WouldDeny)
        {
            return;
        }

        var (category, word) = outcome switch
        {
            AuditOutcome.Succeeded => (action == Login ? AuditCategory.Login : AuditCategory.Change, "succeeded"),
            AuditOutcome.Failed => (action == Login ? AuditCategory.Denial : AuditCategory.Change, "failed"),
            AuditOutcome.Denied => (AuditCategory.Denial, "denied"),
            _ => (AuditCategory.Denial, "would-deny"),
        };
        var entry = new AuditEvent(
            Clean(caller.Principal.ToString()), caller.Host, Clean(caller.ClientName), action, Clean(resource), word, Clean(detail, DetailBytesMax));
        if (category == AuditCategory.Change && outcome == AuditOutcome.Succeeded && !countsRepeats)
        {
            buffers[(int)category].Add(entry);
        }
        else
        {
            buffers[(int)category].Coalesce(entry);
        }
    }

    /// <summary>Records a change that a link has copied from its source.</summary>
    public void RecordCopy(string link, string action, string resource, string detail)
    {
        if (isEnabled)
        {
            var (principal, text) = (Clean($"Link:{link}"), Clean(detail, DetailBytesMax));
            buffers[(int)AuditCategory.Change].Add(new(principal, "", "", action, Clean(resource), "succeeded", text));
        }
    }

    private static string Clean(string text, int bytesMax = NameBytesMax) => ShortText.Cut(PrintableText.Escape(text), bytesMax);
}
