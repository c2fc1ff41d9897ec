// Runs the Orders sample against a cluster that Aspire starts. Needs no Docker and no certificate.
//
//   dotnet run --project samples/Orders.AppHost
//
// Open the dashboard's link for the shop's output, traces and metrics, and for ClusterLog's console.
var builder = DistributedApplication.CreateBuilder(args);

var clusterLog = builder.AddClusterLog("clusterlog")
    .WithServerProject<Projects.ClusterLog_Server>() // Without this line, the server comes from its tool package.
    .WithTopic("orders", partitions: 6);

builder.AddProject<Projects.Orders>("shop")
    .WithReference(clusterLog)
    .WithEnvironment("Orders__Topic", "orders")
    .WaitFor(clusterLog);

builder.Build().Run();
