using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The versions of an API that a broker serves.</summary>
/// <param name="Api">The API's number.</param>
/// <param name="VersionMin">The oldest version served.</param>
/// <param name="VersionMax">The newest version served.</param>
[WireRecord]
internal sealed partial record ApiVersionRange(
    [WireCodec(typeof(ApiVersionRange), Read = "ReadKey", Write = "WriteKey", WireName = "i16")] ApiKey Api,
    short VersionMin,
    short VersionMax)
{
    // ApiKey is generated too, so the generator cannot inspect it.
    private static ApiKey ReadKey(ref WireReader reader) => (ApiKey)reader.ReadInt16();

    private static void WriteKey(ref WireWriter writer, ApiKey key) => writer.Write((short)key);
}
