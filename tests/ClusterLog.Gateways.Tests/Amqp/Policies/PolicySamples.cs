using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Policies;

namespace ClusterLog.Gateways.Tests.Amqp.Policies;

/// <summary>Builds policies from text such as <c>max-length=5 overflow=drop-head</c>.</summary>
internal static class PolicySamples
{
    public static FieldTable TableOf(string text)
    {
        FieldTable table = [];
        foreach (var pair in text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(one => one.Split('=')))
        {
            table[pair[0]] = long.TryParse(pair[1], out var number) ? Field.Of(number) : Field.Of(pair[1]);
        }

        return table;
    }

    public static Policy PolicyOf(
        string definition,
        string pattern = "",
        string name = "p",
        long priority = 0,
        string applyTo = Policy.All,
        string host = "/",
        bool isOperator = false) =>
        new(host, name, isOperator, pattern, applyTo, priority, TableOf(definition).EncodeCanonical());
}
