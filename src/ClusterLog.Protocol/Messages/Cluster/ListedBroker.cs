using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One broker in a listing.</summary>
/// <param name="Id">1 or higher.</param>
/// <param name="Host">Its client address.</param>
/// <param name="PeerAddress"><c>host:port</c> for other brokers.</param>
/// <param name="Rack">May be empty.</param>
/// <param name="State">0 active, 1 draining.</param>
/// <param name="Version">Its software version.</param>
/// <param name="Replicas">Its current and planned partition replicas.</param>
/// <param name="Leaders">Those that lead, in the answering broker's view.</param>
/// <param name="Votes">Whether it is a metadata voter, or is to become one.</param>
/// <param name="Connected">Whether the answering broker is connected to it; true for itself.</param>
/// <param name="LevelLowest">The lowest feature level that it supports.</param>
/// <param name="LevelHighest">The highest feature level that it supports.</param>
[WireRecord]
internal sealed partial record ListedBroker(
    int Id,
    string Host,
    int Port,
    string PeerAddress,
    string Rack,
    int State,
    string Version,
    int Replicas,
    int Leaders,
    bool Votes,
    bool Connected,
    int LevelLowest,
    int LevelHighest);
