using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;

namespace RocketAspire.Testing.Long.Tests;

/// <summary>The verdicts on services with handlers that pop, and with a receiver.</summary>
public sealed class PopChaosTests
{
    private const int Accounts = 3;
    private const int Steps = 4;

    public enum Intake
    {
        Handlers,
        InOrder,
        Receiver,
        ReceiverInOrder,
    }

    public enum Bug
    {
        None,
        BooksDuplicates,
        ReliesOnOrder,
        CompletesFirst,
    }

    [Theory]
    [InlineData(Intake.Handlers)]
    [InlineData(Intake.InOrder)]
    [InlineData(Intake.Receiver)]
    [InlineData(Intake.ReceiverInOrder)]
    public async Task A_correct_service_passes_each_fault(Intake intake)
    {
        var report = await RunAsync(intake, Bug.None, ~RocketMQFaults.LateDuplicate, seeds: 12);

        RocketMQFaults[] expected =
        [
            RocketMQFaults.LostAnswer, RocketMQFaults.Redelivery, RocketMQFaults.Reordering, RocketMQFaults.Failover,
            RocketMQFaults.InstanceStop, .. IsOrdered(intake) ? (RocketMQFaults[])[] : [RocketMQFaults.TwoInstances],
        ];
        Assert.Equal(expected.Order(), report.Fired.Keys.Order());
    }

    [Theory]
    [InlineData(Intake.Handlers, Bug.BooksDuplicates, RocketMQFaults.TwoInstances, "instance ")]
    [InlineData(Intake.InOrder, Bug.BooksDuplicates, RocketMQFaults.Redelivery, "the acknowledgement of group books is lost")]
    [InlineData(Intake.Receiver, Bug.CompletesFirst, RocketMQFaults.InstanceStop, "the receiver of group books")]
    [InlineData(Intake.Handlers, Bug.BooksDuplicates, RocketMQFaults.InstanceStop, "FAULT: ")]
    [InlineData(Intake.Receiver, Bug.BooksDuplicates, RocketMQFaults.InstanceStop, "FAULT: ")]
    [InlineData(Intake.Receiver, Bug.BooksDuplicates, RocketMQFaults.Redelivery, "FAULT: ")]
    [InlineData(Intake.Receiver, Bug.ReliesOnOrder, RocketMQFaults.Reordering, "FAULT: ")]
    public async Task A_bug_is_caught_and_blamed_on_its_fault(Intake intake, Bug bug, RocketMQFaults fault, string history)
    {
        var verdict = await Assert.ThrowsAsync<RocketMQChaosException>(() => RunAsync(intake, bug, fault, seeds: 3));

        Assert.True(verdict.Faults == fault && verdict.Message.Contains(history, StringComparison.Ordinal), verdict.Message);
    }

    /// <summary>In order, a failed message stays in the consumer's hand, and no handler runs during its pause.</summary>
    [Fact]
    public async Task A_run_does_not_take_the_pause_of_an_ordered_handler_for_a_lost_message()
    {
        var options = new RocketMQChaosOptions { Seeds = 1, Faults = RocketMQFaults.LostAnswer };

        var report = await RocketMQChaos.RunAsync(options, static async run =>
        {
            var books = new Books(Bug.None, isOrdered: true) { FailuresLeft = 1 };
            await run.StartServiceAsync(2, connectionString => CreateHost(connectionString, Intake.InOrder, books));
            await run.SendAsync(RocketMQMessage.Of("bookings", new Booking(0, 0)));
            await run.SettleAsync();
            Assert.Equal([new Booking(0, 0)], books.All());
            Assert.True(run.Server.Time.GetUtcNow() <= DateTimeOffset.UtcNow, "the run has moved the clock");
        });

        Assert.Equal(1, report.Seeds);
    }

    private static bool IsOrdered(Intake intake) => intake is Intake.InOrder or Intake.ReceiverInOrder;

    private static Task<RocketMQChaosReport> RunAsync(Intake intake, Bug bug, RocketMQFaults faults, int seeds)
    {
        var output = TestContext.Current.TestOutputHelper!;
        var options = new RocketMQChaosOptions
        {
            Seeds = seeds,
            Faults = faults,
            Progress = output.WriteLine,
            CancellationToken = Ct,
        };
        List<Booking> sent = [.. Enumerable.Range(0, Accounts * Steps).Select(static i => new Booking(i % Accounts, i / Accounts))];
        return RocketMQChaos.RunAsync(options, async run =>
        {
            var books = new Books(bug, IsOrdered(intake));
            // One instance with one loop keeps the order until a fault changes it.
            await run.StartServiceAsync(bug == Bug.ReliesOnOrder ? 1 : 2, connectionString => CreateHost(connectionString, intake, books));
            foreach (var booking in sent)
                await run.SendAsync(RocketMQMessage.Of("bookings", booking) with { ShardingKey = $"{booking.Account}" });
            await run.SettleAsync(isIdle: () => books.Loops.IsEmpty);
            Assert.Equal(sent, books.All());
        });
    }

    private static IHost CreateHost(string connectionString, Intake intake, Books books)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection([new(
            "ConnectionStrings:books",
            $"NameServers={connectionString};Group=books;Subscriptions=bookings;Pop=true;Ordered={IsOrdered(intake)}")]);
        builder.Services.AddSingleton(books);
        if (intake is Intake.Handlers or Intake.InOrder)
        {
            // The pause outlasts the server's PopHandlerTime.
            builder.AddRocketMQConsumer<BookingHandler, Booking>(
                "books",
                configureOptions: static (_, made) => made.Orderly == true ? made with { SuspendTime = TimeSpan.FromSeconds(1.5) } : made);
        }
        else
        {
            builder.AddRocketMQReceiver("books");
            builder.Services.AddHostedService<BookingLoop>();
        }

        return builder.Build();
    }

    private sealed record Booking(int Account, int Step);

    /// <summary>The shared database. A service that relies on order drops a booking whose predecessor is missing.</summary>
    private sealed class Books(Bug bug, bool isOrdered)
    {
        private readonly List<Booking> _booked = [];

        public Bug Bug => bug;

        /// <summary>The loops that work on a message, which brokers don't see after its completion.</summary>
        public ConcurrentDictionary<BookingLoop, bool> Loops { get; } = new();

        public int FailuresLeft { get; set; }

        public List<Booking> All()
        {
            lock (_booked) return [.. _booked.OrderBy(static booking => (booking.Step, booking.Account))];
        }

        public async Task BookAsync(Booking booking, CancellationToken cancellationToken)
        {
            await Task.Delay(1, cancellationToken);
            lock (_booked)
            {
                if (FailuresLeft-- > 0) throw new IOException("the database is away");
                var isEarly = booking.Step > 0 && !_booked.Contains(booking with { Step = booking.Step - 1 });
                if (isEarly && (isOrdered || bug == Bug.ReliesOnOrder)) return;
                if (bug == Bug.BooksDuplicates || !_booked.Contains(booking)) _booked.Add(booking);
            }
        }
    }

    private sealed class BookingHandler(Books books) : IRocketMQMessageHandler<Booking>
    {
        public async ValueTask<ConsumeResult> HandleAsync(
            Booking payload, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            await books.BookAsync(payload, cancellationToken);
            return ConsumeResult.Success;
        }
    }

    private sealed class BookingLoop(RocketMQReceiver receiver, Books books) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await foreach (var message in receiver.ReadAllAsync(stoppingToken))
            {
                books.Loops[this] = true;
                try
                {
                    if (books.Bug == Bug.CompletesFirst) await receiver.CompleteAsync(message, stoppingToken);
                    else await receiver.RenewAsync(message, cancellationToken: stoppingToken);
                    await books.BookAsync(message.Read<Booking>(), stoppingToken);
                    if (books.Bug != Bug.CompletesFirst) await receiver.CompleteAsync(message, stoppingToken);
                }
                catch (RocketMQException)
                {
                    // The message comes again.
                }
                finally
                {
                    books.Loops.TryRemove(this, out _);
                }
            }
        }
    }
}
