using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace RocketAspire.Client.Binding;

/// <summary>The keys that one kind of client reads. They follow from its types, so a new option is a key without further code.</summary>
/// <remarks>
/// <c>Ordered</c> and <c>MessageModel</c> only cause a warning, because applying them would change how an existing group consumes after an
/// upgrade.
/// </remarks>
internal sealed class ClientKeys
{
    public const string Root = "Aspire:RocketMQ";
    public const string Section = Root + ":Client";

    public static readonly ClientKeys Producer = new(typeof(RocketMQProducerSettings), typeof(RocketMQProducerOptions));
    public static readonly ClientKeys Consumer = new(typeof(RocketMQConsumerSettings), typeof(RocketMQConsumerOptions));
    public static readonly ClientKeys Receiver = new(typeof(RocketMQReceiverSettings), typeof(RocketMQReceiverOptions));
    public static readonly ClientKeys Admin = new(typeof(RocketMQClientSettings), typeof(RocketMQClientOptions));

    /// <param name="except">Options that this kind of client takes only from code.</param>
    public ClientKeys(
        [DynamicallyAccessedMembers(PublicProperties)] Type settings, [DynamicallyAccessedMembers(PublicProperties)] Type options,
        params string[] except)
    {
        Settings = settings.GetProperties();
        // The settings ConnectionString and Broadcasting stand for the first two.
        HashSet<string> taken =
        [
            nameof(RocketMQEndpointOptions.NameServers), nameof(RocketMQConsumerOptions.MessageModel),
            .. Settings.Select(static setting => setting.Name), .. except,
        ];
        var others = options.GetProperties().Where(option => option.CanWrite && !taken.Contains(option.Name)).ToLookup(PlainValues.IsPlain);
        Options = [.. others[true]];
        OnlyInCode = [.. others[false]];
    }

    public static IEnumerable<PropertyInfo> AllSettings => [.. Producer.Settings, .. Consumer.Settings, .. Receiver.Settings];

    /// <summary>What .NET's binder reads into the settings. An invalid value fails the client.</summary>
    public IReadOnlyList<PropertyInfo> Settings { get; }

    /// <summary>The plain options that no setting stands for. An invalid value is left out.</summary>
    public IReadOnlyList<PropertyInfo> Options { get; }

    public IReadOnlyList<PropertyInfo> OnlyInCode { get; }

    public IEnumerable<PropertyInfo> All => Settings.Concat(Options);
}
