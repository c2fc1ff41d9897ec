using ClusterLog.Protocol.Reports;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Returns the settings that the answering broker runs with.</summary>
[WireRequest<DescribeSettingsResponse>(170)]
internal sealed partial record DescribeSettingsRequest;

/// <summary>One broker's settings.</summary>
/// <param name="Settings">A broker inside a test process has only those that were set at run time.</param>
[WireRecord]
internal sealed partial record DescribeSettingsResponse(IReadOnlyList<BrokerSetting> Settings);
