using Microsoft.Extensions.Logging;
using RocketAspire.Broker.AclV1;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;
using RocketAspire.Platform;
using RocketAspire.Remoting;
using RocketAspire.Store;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker.AclV2;

/// <summary>
/// The users and policies of this broker, in memory and in its file. Each broker has its own, slaves too: tools change all of a cluster.
/// </summary>
/// <remarks>A change is on disk before it takes effect. It replaces one immutable object, so a request never sees half of it.</remarks>
internal sealed class AclV2Store(StateFile file, AclV2Metadata current, ILogger logger)
{
    // A folder of its own, since no other system user may read it. Apache's brokers keep RocksDB in config/users and config/acls.
    private const string Folder = "auth";
    private const string FileName = "users.json";

    private readonly SemaphoreSlim _changing = new(1, 1);
    private AclV2Metadata _current = current;

    /// <summary>What is in force, and on disk.</summary>
    public AclV2Metadata Current => Volatile.Read(ref _current);

    /// <param name="configDirectory">The store's <c>config/</c>.</param>
    /// <exception cref="StoreException">The file can't be read; one line.</exception>
    /// <exception cref="InvalidDataException">An account file of ACL 1.0 can't be.</exception>
    public static async Task<AclV2Store> OpenAsync(
        AuthOptions options,
        string configDirectory,
        IStorageDevice device,
        TimeProvider time,
        ILogger logger,
        CancellationToken cancellationToken
    )
    {
        var directory = Path.Combine(configDirectory, Folder);
        device.CreateDirectory(configDirectory);
        device.CreateDirectory(directory);
        if (Directory.Exists(directory)) SystemFiles.Current.SetMode(directory, SystemFiles.PrivateFolderMode);
        var path = Path.Combine(directory, FileName);
        // An older copy would restore deleted users.
        var file = new StateFile(path, device) { IsMirrored = true };
        var read = await ReadAsync(file, path, logger, cancellationToken).ConfigureAwait(false);
        var store = new AclV2Store(file, read, logger);
        var made = store.MakeFirstUsers(read, options);
        if (options.Migrate is not null) made = await store.MigrateAsync(made, options.Migrate, time).ConfigureAwait(false);
        if (made != read) await file.WriteAsync(made.Encode(), cancellationToken).ConfigureAwait(false);
        store._current = made;
        AclV2Log.Opened(logger, path, made.Users.Count);
        if (options.Authentication && made.Users.IsEmpty) AclV2Log.NoUsers(logger);
        if (options.Authorization && !options.Authentication) AclV2Log.Unsigned(logger);
        return store;
    }

    /// <summary>In force and durable when it completes.</summary>
    /// <exception cref="AclV2Exception">The change isn't taken.</exception>
    /// <exception cref="IOException">It can't be written: nothing has changed.</exception>
    public async Task ChangeAsync(Func<AclV2Metadata, AclV2Metadata> change)
    {
        using var turn = await SemaphoreTurn.TakeAsync(_changing).ConfigureAwait(false);
        try
        {
            var after = change(_current);
            if (after == _current) return;
            await file.WriteAsync(after.Encode()).ConfigureAwait(false);
            Volatile.Write(ref _current, after);
        }
        catch (IOException e)
        {
            AclV2Log.NotWritten(logger, e.Message);
            throw;
        }
    }

    private static async Task<AclV2Metadata> ReadAsync(StateFile file, string path, ILogger logger, CancellationToken cancellationToken)
    {
        var read = await file.ReadAsync(StateFile.Text(static content => AclV2Metadata.Decode(content)), cancellationToken)
            .ConfigureAwait(false);
        if (read.IsLost)
        {
            throw new StoreException(
                $"{path} can't be read: {read.Damage}; put a copy in its place, or delete it and its .bak to make all users again");
        }
        if (read.Damaged.Count > 0) Log.CopyUsed(logger, read.Source!, read.Damage);
        return read.Value ?? AclV2Metadata.Empty;
    }

    private AclV2Metadata MakeFirstUsers(AclV2Metadata metadata, AuthOptions options)
    {
        foreach (var user in options.FirstUsers)
        {
            if (metadata.Users.ContainsKey(user.AccessKey)) continue;
            metadata = metadata.Create(new(user.AccessKey, user.SecretKey, IsSuper: true));
            AclV2Log.Made(logger, user.AccessKey);
        }

        return metadata;
    }

    private async Task<AclV2Metadata> MigrateAsync(AclV2Metadata metadata, AclOptions accounts, TimeProvider time)
    {
        await using var old = AclV1Store.Open(accounts, time, logger, guardsClients: false);
        foreach (var account in old.Rules.Files.SelectMany(static file => file.Accounts).DistinctBy(static account => account.AccessKey))
        {
            if (metadata.Users.ContainsKey(account.AccessKey)) continue;
            try
            {
                metadata = AclV2Migration.Take(metadata, account);
                AclV2Log.Made(logger, account.AccessKey);
            }
            catch (AclV2Exception e)
            {
                AclV2Log.NotMigrated(logger, account.AccessKey, e.Message);
            }
        }

        return metadata;
    }
}
