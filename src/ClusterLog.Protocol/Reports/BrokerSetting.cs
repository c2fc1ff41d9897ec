using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Reports;

/// <summary>One setting of a broker.</summary>
/// <param name="Name">Its path in the configuration file, or Kafka's name if it was set at run time.</param>
/// <param name="Value">As an operator would write it. Secrets are masked.</param>
/// <param name="Default">The default value, or a description of it.</param>
/// <param name="IsDefault">Whether the value equals the default.</param>
/// <param name="Source">The option, variable or file that set it; empty if none did.</param>
/// <param name="Description">What it does.</param>
[WireRecord]
internal sealed partial record BrokerSetting(
    string Name, string Value, string Default, bool IsDefault, string Source, string Description);
