using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Routing;
using Table = System.Collections.Generic.IReadOnlyDictionary<string, ClusterLog.Protocol.Routing.AwsAttribute>;

namespace ClusterLog.Aws.Resources;

/// <summary>Checks the attributes in a request against <see cref="AwsAttributes"/>, with AWS's errors.</summary>
internal static class AttributeReader
{
    /// <summary>The attributes of a request in their stored form.</summary>
    public static async Task<Dictionary<string, string>> ReadAsync(
        AwsCall call, Table table, Dictionary<string, string> given, bool isFifo)
    {
        Dictionary<string, string> result = [];
        foreach (var (padded, text) in given)
        {
            var name = padded.Trim();
            if (!table.TryGetValue(name, out var attribute) || (attribute.IsFifoOnly && !isFifo))
            {
                // Tools send these as false for standard queues and topics.
                var isOff = attribute is not null && attribute.Default is "true" or "false"
                    && (text.Length == 0 || (bool.TryParse(text, out var flag) && !flag));
                if (isOff)
                {
                    continue;
                }

                throw call.Request.IsSns ? InvalidInSns(name) : Unknown(name);
            }

            var value = result[name] = Normalize(call, name, attribute, text);
            if (attribute.Handling == AwsHandling.StoredIfEncrypted && value != attribute.Default
                && !await call.Broker.EncryptsAtRestAsync(call.Aborted))
            {
                throw Refuse(call, $"{name} needs encryption at rest: set Encryption.KeyFile on every broker.");
            }
        }

        return result;
    }

    /// <summary>The one attribute of a SetTopicAttributes or SetSubscriptionAttributes request.</summary>
    public static Dictionary<string, string> NameAndValue(Parameters input) =>
        new() { [input["AttributeName"].Required] = input["AttributeValue"].Text ?? "" };

    public static AwsException Unknown(string name) => new("InvalidAttributeName", $"Unknown Attribute {name}.");

    public static AwsException InvalidInSns(string name) => AwsException.Invalid(
        $"Invalid parameter: Attributes Reason: {name} is not supported, or not with this value, protocol or type "
        + "of topic");

    private static string Normalize(AwsCall call, string name, AwsAttribute attribute, string text)
    {
        try
        {
            return attribute.Normalize(text) ?? throw (call.Request.IsSns
                ? InvalidInSns(name)
                : new AwsException("InvalidAttributeValue", $"Invalid value for the parameter {name}."));
        }
        catch (AwsRefusalException error)
        {
            throw Refuse(call, error.Message);
        }
        catch (FormatException error)
        {
            throw AwsException.Invalid($"Invalid parameter: {name}: {error.Message}");
        }
    }

    // SNS has no error for unsupported operations.
    private static AwsException Refuse(AwsCall call, string message) =>
        call.Request.IsSns ? AwsException.Invalid($"Invalid parameter: {message}") : AwsException.Unsupported(message);
}
