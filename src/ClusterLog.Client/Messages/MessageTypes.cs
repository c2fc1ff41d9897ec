using ClusterLog.Client.Messages;

namespace ClusterLog.Client;

/// <summary>The type names that typed messages carry; see <see cref="MessageTypeAttribute"/>. Thread safe.</summary>
public static class MessageTypes
{
    /// <summary>The header with the name as UTF-8, which is that of the CloudEvents binding for Kafka.</summary>
    public const string Header = "ce_type";

    /// <summary>
    /// Gets the name that messages of a class carry. Returns null for .NET's own types, such as strings, numbers and
    /// lists, and for arrays and anonymous types.
    /// </summary>
    /// <exception cref="InvalidOperationException">The class's attribute has an invalid name.</exception>
    public static string? NameOf(Type type)
    {
        ArgumentNullException.ThrowIfNull(type);
        return TypeName.Of(type).Name;
    }
}
