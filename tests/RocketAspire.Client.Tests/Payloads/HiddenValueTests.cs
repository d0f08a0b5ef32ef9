using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RocketAspire.Client.Tests.Payloads;

/// <summary>Data that a type keeps in private fields or beside its elements arrives, or its loss is an error.</summary>
public sealed class HiddenValueTests
{
    private static readonly JsonPayloadSerializer Json = JsonPayloadSerializer.Default;

    [Fact]
    public void A_value_whose_field_nothing_restores_is_an_error()
    {
        Assert.Contains("can't set Money.Amount", Assert.Throws<JsonException>(() => RoundTrip(Tuple.Create(new Money(99)))).Message);
        Assert.Contains("can't set Article.Price", Assert.Throws<JsonException>(() => RoundTrip(Article.Of(99))).Message);
        Assert.Contains("can't set Ranking.Best", Assert.Throws<JsonException>(() => RoundTrip(new Ranking().With(7))).Message);
        Assert.Contains("can't set Week.Minutes", Assert.Throws<JsonException>(() => RoundTrip(new Week().With(8))).Message);
    }

    [Theory]
    [InlineData("""{"byMethod":4}""", "ByMethod")]
    [InlineData("""{"byProperty":4}""", "ByProperty")]
    [InlineData("""{"values":[1],"byLambda":[3]}""", "ByLambda")]
    public void A_getter_may_reach_its_field_indirectly(string body, string member) => Assert.Contains(
        $"can't set Indirect.{member}",
        Assert.Throws<JsonException>(() => Json.Deserialize<Indirect>(Encoding.UTF8.GetBytes(body))).Message);

    [Fact]
    public void A_collection_without_a_setter_keeps_its_comparer()
    {
        var labels = RoundTrip(new Labels { Tags = { "Ab" }, Prices = { ["Ab"] = 1 }, Scores = { 1, 2 } });
        Assert.Equal((true, true, 2), (labels.Tags.Contains("ab"), labels.Prices.ContainsKey("ab"), labels.Scores.First()));
    }

    [Fact]
    public void Reading_names_the_remedy_for_a_collection_that_it_can_not_create() => Assert.Contains("declare the member as a list",
        Assert.Throws<NotSupportedException>(static () => Json.Deserialize<IReadOnlySet<int>>("[1]"u8.ToArray())).Message);

    [Fact]
    public void Such_a_value_arrives_through_a_marked_constructor() => Assert.Equal(99, RoundTrip(new MarkedMoney(99)).Amount);

    [Fact]
    public void A_copy_of_a_private_list_arrives() => Assert.Equal(["lamp"], RoundTrip(new Cart().With("lamp")).Items);

    [Fact]
    public void A_cache_and_a_value_that_changes_by_itself_are_no_loss()
    {
        var invoice = RoundTrip(new Invoice { Lines = [3, 4] });
        Assert.Equal(7, invoice.Total);
    }

    [Fact]
    public void A_getter_that_needs_a_service_of_the_sender_is_no_loss() =>
        Assert.Equal(DateTimeOffset.UnixEpoch, RoundTrip(new Offer { End = DateTimeOffset.UnixEpoch }.With(TimeProvider.System)).End);

    [Fact]
    public void A_getter_that_reads_a_constant_or_an_ignored_member_is_no_loss()
    {
        var body = """{"end":"2020-01-01T00:00:00Z","isExpired":false,"left":"00:00:01","hasEvents":true}"""u8.ToArray();
        Assert.True(Json.Deserialize<Reservation>(body).IsExpired);
    }

    [Fact]
    public void A_field_that_each_constructor_call_sets_anew_is_no_constant() =>
        Assert.Contains("can't set Ticket.Code", Assert.Throws<JsonException>(static () => RoundTrip(new Ticket())).Message);

    [Theory]
    [InlineData("""{"year":1999}""", "Year")]
    [InlineData("""{"buyer":"ANN"}""", "Buyer")]
    public void A_field_from_the_clock_or_from_an_initializer_is_no_constant(string body, string member) => Assert.Contains(
        $"can't set Receipt.{member}",
        Assert.Throws<JsonException>(() => Json.Deserialize<Receipt>(Encoding.UTF8.GetBytes(body))).Message);

    [Fact]
    public void A_refused_type_passes_where_it_is_computed_or_has_a_converter()
    {
        var wallet = RoundTrip(new Wallet("99") { Steps = new([1, 2]) });
        Assert.Equal((99, 2), ((int)wallet.Wei, wallet.Steps.Peek()));
        Assert.Equal("""{"item1":[1]}"""u8, Json.Serialize(Tuple.Create<object>(wallet.Numbers())).Span);
    }

    [Fact]
    public void A_type_that_JSON_would_change_is_refused()
    {
        Assert.Contains("would lose Total", Refusal(static () => Json.Serialize(new Page { Total = 99 })));
        Assert.Contains("BigInteger", Refusal(static () => Json.Serialize(Tuple.Create(new BigInteger(99)))));
        Assert.Contains("value of a Celsius", Refusal(static () => Json.Serialize(Tuple.Create(new Celsius(21.5)))));
    }

    [Fact]
    public void A_stack_is_refused_wherever_it_appears()
    {
        const string Problem = "would reverse a Stack<Int32>";
        Assert.Contains(Problem, Refusal(static () => Json.Serialize(Tuple.Create(new Stack<int>([1, 2])))));
        Assert.Contains(Problem, Refusal(Json.Check<Tuple<Stack<int>>>));
        Assert.Contains(Problem, Refusal(static () => Json.Deserialize<Stack<int>>("[2,1]"u8.ToArray())));
        Assert.Contains("can't set Editor.History", Refusal(Json.Check<Editor>));
    }

    private static T RoundTrip<T>(T payload)
    {
        Json.Check<T>();
        return Json.Deserialize<T>(Json.Serialize(payload));
    }

    private static string Refusal(Action action) => Assert.Throws<InvalidOperationException>(action).Message;

    private readonly struct Money(decimal amount)
    {
        private readonly long _cents = (long)(amount * 100);

        public decimal Amount => _cents / 100m;
    }

    [method: JsonConstructor]
    private readonly struct MarkedMoney(decimal amount)
    {
        private readonly long _cents = (long)(amount * 100);

        public decimal Amount => _cents / 100m;
    }

    private readonly struct Celsius(double degrees)
    {
        public double InKelvin() => degrees + 273.15;
    }

    private sealed class Article
    {
        private decimal _price;

        private Article()
        {
        }

        public decimal Price => _price / 100;

        public static Article Of(decimal price) => new() { _price = price * 100 };
    }

    private sealed class Ranking
    {
        private readonly List<int> _scores = [];

        public IEnumerable<int> Best => _scores.OrderDescending().Take(3);

        public Ranking With(int score)
        {
            _scores.Add(score);
            return this;
        }
    }

    private sealed class Week
    {
        private readonly int[] _hours = new int[7];

        public IEnumerable<int> Minutes => _hours.Select(static hours => hours * 60);

        public Week With(int hours)
        {
            _hours[0] = hours;
            return this;
        }
    }

    private sealed class Offer
    {
        private TimeProvider? _time;

        public DateTimeOffset End { get; init; }

        public bool IsOver => _time!.GetUtcNow() > End;

        public Offer With(TimeProvider time)
        {
            _time = time;
            return this;
        }
    }

    private sealed record Reservation(DateTimeOffset End)
    {
        private readonly TimeSpan _grace = TimeSpan.FromMinutes(5);
        private readonly TimeProvider _time = TimeProvider.System;
        private readonly List<string> _events = [];

        public bool IsExpired => DateTimeOffset.UtcNow > End + _grace;

        public TimeSpan Left => End - _time.GetUtcNow();

        [JsonIgnore]
        public IReadOnlyList<string> Events => _events;

        public bool HasEvents => _events.Count > 0;
    }

    private sealed class Indirect
    {
        private int _factor = 1;

        public int[] Values { get; init; } = [];

        public int ByMethod => Doubled();

        public int ByProperty => Raw * 2;

        public IEnumerable<int> ByLambda => Values.Select(value => value * _factor);

        internal int Raw { get; set; }

        public void Scale(int factor) => _factor = factor;

        private int Doubled() => _factor * 2;
    }

    private sealed class Labels
    {
        public HashSet<string> Tags { get; } = new(StringComparer.OrdinalIgnoreCase);

        public Dictionary<string, int> Prices { get; } = new(StringComparer.OrdinalIgnoreCase);

        public SortedSet<int> Scores { get; } = new(Comparer<int>.Create(static (a, b) => b - a));
    }

    private sealed class Ticket
    {
        private readonly Guid _id = Guid.NewGuid();

        public string Code => _id.ToString("N");
    }

    private sealed class Receipt
    {
        private readonly DateTime _day = DateTime.Today;

        public int Year => _day.Year;

        public string Buyer => string.Concat(Names ?? []);

        internal string[]? Names { get; init; }
    }

    private sealed record Wallet(string Text)
    {
        public BigInteger Wei => BigInteger.Parse(Text, CultureInfo.InvariantCulture);

        [JsonConverter(typeof(BottomFirst))]
        public Stack<int> Steps { get; init; } = [];

        public IEnumerable<int> Numbers()
        {
            yield return Steps.Min();
        }
    }

    private sealed class BottomFirst : JsonConverter<Stack<int>>
    {
        public override Stack<int> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(JsonSerializer.Deserialize<int[]>(ref reader, options)!);

        public override void Write(Utf8JsonWriter writer, Stack<int> value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value.Reverse().ToArray(), options);
    }

    private sealed class Editor
    {
        private readonly Stack<int> _undo = [];

        public int[] History => _undo.ToArray();
    }

    private sealed class Cart
    {
        private readonly List<string> _lines = [];

        public IReadOnlyList<string> Items => _lines.ToArray();

        public Cart With(string line)
        {
            _lines.Add(line);
            return this;
        }
    }

    private sealed class Invoice
    {
        private int? _sum;

        public List<int> Lines { get; init; } = [];

        public int Total => _sum ??= Lines.Sum();

        public string Receipt => $"{Lines.Count} {Guid.NewGuid()}";
    }

    private sealed class Page : List<int>
    {
        public int Total { get; init; }
    }
}
