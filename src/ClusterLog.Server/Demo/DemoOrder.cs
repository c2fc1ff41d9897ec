using System.Text;
using System.Text.Json;
using ClusterLog.Client;
using MessagePack;

namespace ClusterLog.Server.Demo;

/// <summary>An order of the demo shop. Invalid ones become dead letters that an edit can fix.</summary>
internal sealed record DemoOrder(string Id, string Customer, string Item, int Quantity, decimal Price, string Currency)
{
    public static readonly string[] Items = ["desk lamp", "keyboard", "kettle", "backpack", "headphones", "notebook"];

    private static readonly string[] Currencies = ["EUR", "USD", "GBP"];

    public static DemoOrder Create(Random random) => new(
        $"order-{random.Next(1_000_000, 10_000_000)}",
        $"customer-{random.Next(10, 60)}",
        Items[random.Next(Items.Length)],
        random.Next(1, 5),
        random.Next(500, 20_000) / 100m,
        Currencies[random.Next(Currencies.Length)]);

    /// <summary>Reads an order, and throws if it cannot be paid.</summary>
    public static DemoOrder Parse(ConsumedRecord record) =>
        JsonSerializer.Deserialize<DemoOrder>(record.Value.GetValueOrDefault().Span, JsonSerializerOptions.Web) switch
        {
            null or { Id: null } => throw new FormatException("The order has no id"),
            { Quantity: < 1 } => throw new FormatException("Quantity must be at least 1"),
            var order when !Currencies.Contains(order.Currency) => throw new FormatException($"Unknown currency {order.Currency}"),
            var order => order,
        };

    public DemoOrder Spoil(long number) => number % 3 == 0 ? this with { Quantity = 0 } : this with { Currency = "EURO" };

    public ProducerRecord ToRecord() => new(DemoSetup.Orders, JsonSerializer.SerializeToUtf8Bytes(this, JsonSerializerOptions.Web))
    {
        Key = Encoding.UTF8.GetBytes(Id),
        Headers = [RecordHeader.Text("content-type", "application/json"), RecordHeader.Text("customer", Customer)],
    };

    public ProducerRecord ToShipment() => new(
        DemoSetup.Shipments, MessagePackSerializer.ConvertFromJson(JsonSerializer.Serialize(new { order = Id, to = Customer, parcels = Quantity })))
    {
        Key = Encoding.UTF8.GetBytes(Id),
    };
}
