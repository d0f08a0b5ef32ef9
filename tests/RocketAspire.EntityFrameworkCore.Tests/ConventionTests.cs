using System.Globalization;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Support;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>Conventions for a whole model with which the tables can fail, and the remedies that the start names.</summary>
public sealed class ConventionTests
{
    private static readonly Dictionary<string, Action<IMutableProperty>> Conventions = new()
    {
        ["length"] = static property => OfText(property)?.SetMaxLength(200),
        ["large length"] = static property => OfText(property)?.SetMaxLength(4000),
        ["column type"] = static property => OfText(property)?.SetColumnType("varchar(100)"),
        ["tiny column type"] = static property => OfText(property)?.SetColumnType("varchar(20)"),
        ["own keys"] = static property => property.ValueGenerated = ValueGenerated.Never,
    };

    [Theory]
    [InlineData("length", "Property(\"Headers\").HasMaxLength(-1)")]
    [InlineData("column type", "limits OutboxRow.Headers to a length of 100")]
    [InlineData("own keys", "call AddRocketMQTables() after the code that configures all keys")]
    public void A_convention_that_can_break_the_outbox_causes_a_warning_with_the_line_to_change(string convention, string remedy)
    {
        using var db = ContextOf(model => Apply(model.AddRocketMQTables(), convention));
        Assert.Contains(remedy, Assert.Single(ModelCheck.Outbox(db)));
    }

    [Theory]
    [InlineData("length")]
    [InlineData("own keys")]
    public void A_later_call_restores_the_tables(string convention)
    {
        using var db = ContextOf(model => Apply(model.AddRocketMQTables(), convention).AddRocketMQTables());
        Assert.Empty(ModelCheck.Outbox(db));
    }

    [Fact]
    public void The_lines_of_one_refusal_restore_all_columns()
    {
        using var refused = ContextOf(static model => Apply(model.AddRocketMQTables(), "tiny column type"));
        var refusal = Assert.Throws<InvalidOperationException>(() => ModelCheck.Outbox(refused));
        using var cured = ContextOf(model =>
        {
            Apply(model.AddRocketMQTables(), "tiny column type");
            // Each line names a type, a property and a length.
            var lines = refusal.Message.Split(Environment.NewLine)[1..];
            foreach (var parts in lines.Select(static line => line.Split('<', '>', '"', '(', ')')))
            {
                model.Entity(typeof(OutboxRow).Assembly.GetType(parts[1])!).Property(parts[6])
                    .HasMaxLength(int.Parse(parts[9], CultureInfo.InvariantCulture)).HasColumnType(null);
            }
        });
        Assert.Empty(ModelCheck.Outbox(cured));
    }

    [Fact]
    public void A_large_limit_refuses_only_the_messages_that_exceed_it()
    {
        using var db = ContextOf(static model => Apply(model.AddRocketMQTables(), "large length"));
        ModelCheck.Outbox(db);
        db.Publish(new OrderPlaced(1));
        var large = RocketMQMessage.Of("Orders", 1) with { Keys = [new string('k', 5000)] };
        Assert.Contains("a length of 4000", Assert.Throws<InvalidOperationException>(() => db.Publish(large)).Message);
    }

    [Fact]
    public void A_short_limit_cuts_an_error_and_refuses_a_longer_topic()
    {
        using var db = ContextOf(static model => Apply(model.AddRocketMQTables(), "column type"));
        db.Publish(new OrderPlaced(1));
        Assert.Equal(100, ModelCheck.Cut<OutboxRow>(db, nameof(OutboxRow.Error), new string('e', 300)).Length);
        var refusal = Assert.Throws<InvalidOperationException>(() => db.Publish(RocketMQMessage.Of(new string('T', 101), 1)));
        Assert.Contains("OutboxRow.Topic", refusal.Message);
    }

    [Fact]
    public void A_required_reference_in_each_table_causes_a_warning()
    {
        using var db = ContextOf(static model =>
            model.AddRocketMQTables().Entity<InboxRow>().HasOne<Order>().WithMany().HasForeignKey("OwnerId").IsRequired());
        Assert.Contains("Property(\"OwnerId\").IsRequired(false)", ModelCheck.Inbox(db));
    }

    /// <summary>The code of a compiled model names each class, and a migration's snapshot each name.</summary>
    [Fact]
    public void The_rows_are_public_under_their_released_names()
    {
        using var db = ContextOf(static model => model.AddRocketMQTables());
        var visible = db.Model.GetEntityTypes().Where(static rows => rows.ClrType.IsVisible).Select(static rows => rows.Name);
        string[] names = ["InboxRow", "OutboxLeaseRow", "OutboxRow"];
        Assert.Equal(names.Select(static name => "RocketAspire.EntityFrameworkCore.Tables." + name), visible);
    }

    private static IMutableProperty? OfText(IMutableProperty property) => property.ClrType == typeof(string) ? property : null;

    private static ModelBuilder Apply(ModelBuilder model, string convention)
    {
        foreach (var property in model.Model.GetEntityTypes().SelectMany(static type => type.GetProperties()))
            Conventions[convention](property);
        return model;
    }

    private static DbContext ContextOf(Action<ModelBuilder> build)
    {
        var model = Npgsql.EntityFrameworkCore.PostgreSQL.Metadata.Conventions.NpgsqlConventionSetBuilder.CreateModelBuilder();
        build(model);
        return new(new DbContextOptionsBuilder().UseNpgsql().UseModel(model.FinalizeModel()).Options);
    }
}
