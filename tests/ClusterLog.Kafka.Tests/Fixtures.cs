global using static ClusterLog.Kafka.Tests.KafkaCluster;
using ClusterLog.Kafka.Tests;

[assembly: AssemblyFixture(typeof(KafkaCluster))]
[assembly: AssemblyFixture(typeof(SingleBroker))]
