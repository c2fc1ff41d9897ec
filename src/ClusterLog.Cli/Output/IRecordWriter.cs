using ClusterLog.Client;
using ClusterLog.Client.Administration;

namespace ClusterLog.Cli.Output;

/// <summary>Puts records into the output buffer, each on a line.</summary>
internal interface IRecordWriter : IDisposable
{
    /// <summary>Writes one record and the newline after it.</summary>
    void Write(in ConsumedRecord record);

    /// <summary>Writes a record with its decoded key and value.</summary>
    void WriteDecoded(in DecodedRecord decoded) => Write(decoded.Readable);
}
