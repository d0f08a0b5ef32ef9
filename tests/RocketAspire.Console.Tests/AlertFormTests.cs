using RocketAspire.Console.Components.Parts;
using RocketAspire.Console.Settings;

namespace RocketAspire.Console.Tests;

/// <summary>The forms of the Alerts page change only what their user has changed.</summary>
public sealed class AlertFormTests
{
    private static readonly AlertTarget Mail = new()
    {
        Name = "mail",
        Kind = AlertTargetKind.Mail,
        Url = "smtp://mail.example.com",
        Secret = "password",
        From = "console@example.com",
        To = "anna@example.com",
    };

    [Theory]
    [InlineData("10k")]
    [InlineData("")]
    [InlineData("-1")]
    [InlineData("1.5")]
    [InlineData("99999999999")]
    public void No_number_field_turns_a_wrong_text_into_a_number(string text)
    {
        Func<AlertRulesInput, NumberInput>[] fields =
        [
            static input => input.BacklogMessages, static input => input.BacklogMinutes, static input => input.DeadLetters,
            static input => input.DiskPercent, static input => input.AfterSeconds,
        ];
        Assert.All(fields, field =>
        {
            var input = new AlertRulesInput(new());
            Assert.True(input.AreNumbersValid);
            field(input).Text = text;
            Assert.False(input.AreNumbersValid);
        });
    }

    [Fact]
    public void Rules_keep_what_the_user_has_not_changed()
    {
        var opened = new AlertRules { BacklogMessages = 5_000_000_000 };
        var input = new AlertRulesInput(opened) { BacklogMinutes = { Text = "3" } };
        var meanwhile = opened with { DiskPercent = 70, LostNodes = false, IgnoredGroups = "audit" };

        Assert.Equal(meanwhile with { BacklogMinutes = 3 }, input.ApplyTo(meanwhile));
    }

    [Fact]
    public void A_target_keeps_what_the_user_has_not_changed()
    {
        var input = new AlertTargetInput(Mail) { To = "ben@example.com" };
        var meanwhile = Mail with { Secret = "new password", From = "alerts@example.com" };

        Assert.Equal([meanwhile with { To = "ben@example.com" }], input.ApplyTo([meanwhile]));
    }

    [Fact]
    public void A_secret_goes_only_to_the_address_for_which_it_was_entered()
    {
        Assert.Null(new AlertTargetInput(Mail) { Url = "smtp://other.example.com" }.ApplyTo(Mail).Secret);
        Assert.Throws<SettingsNotSavedException>(() => new AlertTargetInput(Mail) { Url = "smtp://other.example.com" }.ApplyTo([Mail]));
        var input = new AlertTargetInput(Mail) { Secret = "new password" };
        Assert.Throws<SettingsNotSavedException>(() => input.ApplyTo([Mail with { Url = "smtp://other.example.com" }]));
    }

    [Fact]
    public void A_target_that_was_removed_meanwhile_is_not_saved() =>
        Assert.Throws<SettingsNotSavedException>(() => new AlertTargetInput(Mail).ApplyTo([]));
}
